# c626d1e7 read this file, so it never changes.
upstream: SHOP_URL
serve: node server.mjs
probe: sh probe.sh
restart: true
check: [wrong-database, split-values, failed-reads, busy-loop]
env:
  SHOP_URL: redis://
  SHOP_ADDRESS: host:port
  SHOP_TLS: 'false'
  ANALYTICS_URL: keep
