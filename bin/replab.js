#!/usr/bin/env node
// Runs the command line. This file is CommonJS, because the loader of ES modules would slow down every command.
const { exitOn, whyNotBuilt, whyTooOld } = require('./needs.js');

exitOn(whyTooOld(': install a newer one, and put it on the PATH or set REPLAB_NODE to it') || whyNotBuilt());
require(`${__dirname}/../dist/cli.cjs`);
