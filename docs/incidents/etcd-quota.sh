# All members report that they are healthy, but each put fails. The database has outgrown its quota.
set -e
replab up --engine etcd --config quota-backend-bytes=1000000
value=$(printf '%0100000d' 0)
while replab put big "$value" >/dev/null; do :; done
replab status
replab down
