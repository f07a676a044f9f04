# 53dd1ea8 read this file, so it never changes.
engine: postgres
init: schema.sql
env:
  QUEUE_URL: redis
  QUEUE_HOST: redis,host
cache: ['price:*']
test: sh order.sh
probe: curl -fsS --noproxy "*" "http://127.0.0.1:${PORT:?}/"
