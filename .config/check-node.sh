#!/bin/sh
# Exits with 7 if the Node.js on the PATH is too old. The build and the tests would fail there with a syntax error.
cd "$(dirname "$0")/.." || exit
exec node -e "const { exitOn, whyTooOld } = require('./bin/needs.js'); exitOn(whyTooOld());"
