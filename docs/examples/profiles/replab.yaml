engine: postgres
with: redis
nodes: 2
init: schema.sql
serve: node server.js
# A sweep signs up the same user in each run, and a drill a new one in each probe.
test: curl -fsS -d email=ann@example.com 127.0.0.1:$PORT/users
probe: curl -fsS -d email=user$REPLAB_PROBE@example.com 127.0.0.1:$PORT/users
# These keys may be absent, but must be right if they are there.
cache: 'profile:*'
