# 8c23857c read this file, so it never changes.
engine: postgres
nodes: 2
database: shop
init: [schema.sql]
setup: psql -X "${DATABASE_URL:?}" -c 'insert into users values (1, 100)'
lag: 1h
address: stale
config:
  statement_timeout: 50s
  n2:
    work_mem: 8MB
env:
  READ_URL: replicas
check: stale-reads
allow:
  - from feed
report: run.html
