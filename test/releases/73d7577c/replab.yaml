# Options for replab. `replab help running` describes this file.

# The database: postgres, mysql, mariadb, redis or etcd. @VERSION is optional.
engine: postgres

# Or, for `replab drill` alone: a database that you run on this machine, which
# the probes write to. Give its URL, HOST:PORT, or the name of an exported
# variable that has it.
# upstream: SHOP_DATABASE_URL

# A queue, cache or lock beside the SQL database: redis or valkey.
with: redis

# wrong-database refuses a program that may use your own database. split-values
# fails a sweep if a retry splits a token or id in two. timeouts makes a sweep
# also test the retries after a timeout.
check:
  - wrong-database
  - split-values
  # - timeouts

# The schema: an SQL file or a migration directory. Leave this out if the server
# runs its migrations at startup.
init: migrations

# Or create the schema with your own migration tool.
# setup: npm run migrate

# Your program gets DATABASE_URL, REDIS_URL or both. If it reads other
# variables, map them here, or it will connect to its usual database. The values
# are keywords: leader (the whole URL), replicas, host, port, host:port, user,
# password, database, a scheme such as postgresql:// (the URL with that scheme),
# or keep (your own value). A URL takes parameters, as in leader?schema=shop.
# For the store of `with`, write QUEUE_URL: redis, or QUEUE_HOST: "redis,host".
# Any other value is a constant.
# env: { DB_URL: leader, DB_HOST: host, DB_PORT: port }

# Starts your server, which must listen on $PORT. Build it first. `replab drill`
# needs it. `run` and `sweep` start it too, unless you pass --serve none.
serve: node server.mjs

# For `replab drill`: one request that makes the server write, and fails if the
# write fails. $REPLAB_PROBE is a new number for each request.
# probe: |
#   curl -fsS 127.0.0.1:$PORT/orders -H 'Content-Type: application/json' \
#     -d '{"item": "book-'$REPLAB_PROBE'"}'

# For `replab run` and `replab sweep`: your tests.
# Commented out, because init cannot tell what sh runs.
# test: sh check.sh
