# Writes once to each store. Neither retry is idempotent, so a lost reply doubles the write.
set -eu
retry() { "$@" || "$@"; }

retry psql -Xq "${DATABASE_URL:?}" -c "insert into orders values ('book')"
retry redis-cli -e --no-auth-warning -u "${REDIS_URL:?}" incr quota
