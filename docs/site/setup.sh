#!/bin/sh
# Installs the generator of the site, unless what package-lock.json names is installed.
cd "$(dirname "$0")" || exit
if [ node_modules/.package-lock.json -nt package-lock.json ]; then exit; fi
echo 'Installing the generator of the site.'
exec npm ci --ignore-scripts --loglevel=error
