#!/bin/sh
# The script `prepare`. npm runs it after it installs in a clone, before it packs, and when it installs from a git URL.
set -e
cd "$(dirname "$0")/.."

# To install from a git URL, npm runs `npm install` in a temporary clone. That command inherits --global, so it replaces
# the package's new folder with a link to the clone. npm would unpack the package through the link, and then delete the
# clone. The same step would lose the dependencies that npm has unpacked by then. `bundleDependencies` in package.json
# prevents that: npm unpacks a package that has any before it begins with the others.
case $PWD in
  */_cacache/tmp/git-clone*)
    target=$npm_config_global_prefix/lib/node_modules/replab
    if [ -L "$target" ] && [ "$target" -ef . ]; then rm "$target" && mkdir "$target"; fi
    ;;
esac

# A project with an older Node.js may install replab from a git URL.
case $REPLAB_NODE in /*) PATH=${REPLAB_NODE%/*}:$PATH ;; esac
sh .config/check-node.sh

# A fresh clone has no tools. `npm ci` brings them, and runs this script again. It must not inherit the options of the
# command that runs now, nor print into the output of `npm pack`.
if [ ! -e node_modules/esbuild ]; then
  unset npm_config_global npm_config_location npm_config_dry_run npm_config_json
  exec npm ci --include=dev --include=optional >&2
fi

node .config/build.ts
node .config/declarations.ts
# setup.sh looks for this file, so that it installs again if this script has failed.
touch node_modules/.prepared
