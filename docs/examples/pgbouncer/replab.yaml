engine: postgres
init: schema.sql
serve: sh start.sh
# One request that writes. With -f, curl fails if the server returns an error.
probe: curl -fsS -d item=book 127.0.0.1:$PORT/orders
# The recovery deadline. A failed scenario waits this long; the default is 60s.
within: 15s
