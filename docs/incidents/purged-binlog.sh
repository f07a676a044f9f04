# After some downtime, the I/O thread of a replica does not run. The binary logs that it needs have expired at the source.
set -e
replab up --engine mysql --nodes 2 --rejoin refuse --config binlog_expire_logs_seconds=1
replab stop n2
replab put order 1
replab sql 'flush binary logs'
sleep 2
replab sql 'flush binary logs'
replab start n2
replab expect 'nodes[id="n2"].keptOut' --within 30s
replab status
replab down
