# The WAL grows without end. A connector for change data capture has stopped reading its logical slot.
set -e
replab up --engine postgres --nodes 1 --config wal_level=logical
replab sql "begin; select pg_create_logical_replication_slot('connector', 'pgoutput'); commit"
replab sql "create table big as select repeat('x', 1000) from generate_series(1, 30000)"
replab status
replab down
