#!/bin/sh
# Installs and builds, unless dist/ is there, and the last installation is newer than the lockfile.
cd "$(dirname "$0")/.." || exit
sh .config/check-node.sh || exit
stamp=node_modules/.prepared
if [ $stamp -nt package-lock.json ] && [ -e dist/cli.cjs ]; then exit; fi
echo 'Installing and building replab. This takes a minute or two.'
npm ci --no-fund --no-audit --loglevel=error || exit
# prepare.sh writes the stamp too, but it does not run if the user has set ignore-scripts.
touch $stamp
