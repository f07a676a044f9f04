#!/bin/sh
# Installs and builds, unless what package-lock.json names is installed, prepare.sh has ended, and dist/ is there.
cd "$(dirname "$0")/.." || exit
if [ node_modules/.prepared -nt package-lock.json ] && [ -e dist/cli.cjs ]; then exit; fi
echo 'Installing and building replab. This takes a minute or two.'
# The Node.js this runs under is only the installer's; the package brings the one it needs.
exec npm ci --no-fund --no-audit --loglevel=error
