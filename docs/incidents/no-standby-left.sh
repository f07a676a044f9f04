# Losing one standby does no harm, but after the last one, all writes stall.
set -e
replab up --engine postgres --nodes 3 --sync 1
replab stop n3
replab put order 1
replab stop n2
replab status
replab down
