# Every commit hangs, although the standby is healthy. synchronous_standby_names also lists a standby that is gone.
set -e
replab up --engine postgres --nodes 2
replab sql "alter system set synchronous_standby_names = '2 (n2, n3)'"
replab sql 'select pg_reload_conf()'
replab expect 'health.level = "bad"' --within 30s
replab status
replab down
