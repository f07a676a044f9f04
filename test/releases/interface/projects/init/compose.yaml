# The `replab.yaml` of each release describes this project, so it never changes.
# The images have no version, so that any installed server fits.
services:
  db:
    image: postgres
  queue:
    image: redis
