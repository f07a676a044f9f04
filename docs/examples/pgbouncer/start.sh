# Starts PgBouncer, and the server that connects to it. replab stops both.
set -eu
: "${REPLAB_SPARE_PORT:?start this script with replab drill}"

PATH=$PATH:/usr/sbin
if ! command -v pgbouncer >/dev/null; then
  echo 'PgBouncer is not installed. On Debian: apt install pgbouncer' >&2
  exit 1
fi

# PgBouncer's configuration cannot refer to environment variables.
dir=$(mktemp -d)
printf '"%s" "%s"\n' "$PGUSER" "$PGPASSWORD" >"$dir/users"
cat pgbouncer.ini - >"$dir/ini" <<EOF

listen_port = $REPLAB_SPARE_PORT
auth_file = /dev/fd/4
[databases]
$PGDATABASE = host=$PGHOST port=$PGPORT
EOF
# Open the files and delete them, so that even SIGKILL leaves nothing behind.
exec 3<"$dir/ini" 4<"$dir/users"
rm -r "$dir"

if [ "$(id -u)" = 0 ]; then
  pgbouncer --user nobody /dev/fd/3 & # It refuses to run as root.
else
  pgbouncer /dev/fd/3 &
fi

export DATABASE_URL="postgresql://$PGUSER:$PGPASSWORD@127.0.0.1:$REPLAB_SPARE_PORT/$PGDATABASE"
exec node server.js
