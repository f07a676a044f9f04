# Fails unless replab has loaded the migration into PostgreSQL, and has started Redis and the server.
set -eu
psql -Xq "${DATABASE_URL:?}" -c 'insert into orders values (1)'
redis-cli -e --no-auth-warning -u "${REDIS_URL:?}" incr orders
curl -fsS --noproxy "*" "http://127.0.0.1:${PORT:?}/"
