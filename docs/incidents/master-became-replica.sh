# The application suddenly gets READONLY from its master. A client has sent REPLICAOF to that server.
set -e
replab up --engine redis --nodes 1
replab up --engine redis --nodes 1 -c stranger
port=$(replab url -c stranger | sed 's/.*:\([0-9]*\).*/\1/')
redis-cli --no-auth-warning -u "$(replab url n1)" replicaof 127.0.0.1 "$port"
replab status
replab down -c stranger
replab down
