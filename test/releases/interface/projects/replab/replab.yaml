# 8c23857c read this file, so it never changes.
nodes: 1
writeTimeout: 20s
leave-up: false
timeout: 1m
env:
  SHOP_URL: n1
sample: 2
ignore: [attempts]
junit: sweep.xml
