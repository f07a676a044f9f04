#!/bin/sh
# Exits with 7 if the Node.js on the PATH is too old. The build and the tests would fail there with a syntax error.
cd "$(dirname "$0")/.." || exit
# npm puts node_modules/.bin first on the PATH, so a Node.js that was installed there would hide the user's.
rm -rf node_modules/.bin/node node_modules/.node
exec node -e "const { exitOn, whyTooOld } = require('./bin/needs.js'); exitOn(whyTooOld());"
