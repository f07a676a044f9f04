# The reads at the replica are stale, allowed, not judged and failed, in this order.
set -eu
replica() { psql -XAt "${READ_URL:?}" "$@"; }

until [ "$(replica -c 'show recovery_min_apply_delay')" = 1h ]; do sleep 0.05; done
settings="select current_database(), current_setting('statement_timeout'), current_setting('work_mem')"
[ "$(replica -c "$settings")" = 'shop|50s|8MB' ]

psql -X "${DATABASE_URL:?}" -c 'update users set balance = 90' -c 'insert into feed values (1)' -c 'create table added ()'
! replica -c 'select balance from users' -c 'select id from feed' -c 'select random() from users' -c 'table added'
