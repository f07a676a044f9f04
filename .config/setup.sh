#!/bin/sh
# Installs and builds, unless dist/ is there, and the last installation is newer than the lockfile and the pin of Node.js.
cd "$(dirname "$0")/.." || exit
stamp=node_modules/.prepared
if [ $stamp -nt package-lock.json ] && [ $stamp -nt bin/runtimes.txt ] && [ -e dist/cli.cjs ]; then exit; fi
echo 'Installing and building replab. This takes a minute or two.'
# The Node.js this runs under is only the installer's; the package brings the one it needs.
npm ci --no-fund --no-audit --loglevel=error || exit
# prepare.sh writes the stamp too, but it does not run if the user has set ignore-scripts.
touch $stamp
