# Fails unless the variables of the second store are set, and agree with each other.
set -eu
[ "$QUEUE_URL" = "${REDIS_URL:?}" ]
[ "$QUEUE_HOST" = "${REDIS_HOST:?}" ]
[ "$REPLAB_REDIS_CLUSTER" = "$REPLAB_CLUSTER-redis" ]
[ "$REDIS_REPLICA_URL" != "$REDIS_URL" ]
[ "$(REDISCLI_AUTH=$REDIS_PASSWORD redis-cli -h "$REDIS_HOST" -p "${REDIS_PORT:?}" incr n)" = 1 ]
