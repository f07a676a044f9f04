// What replab needs before it can load: a Node.js that is new enough, and its build.
// An old Node.js must get as far as the error message, so the files of this folder use no recent syntax.
// oxlint-disable unicorn/prefer-node-protocol -- Node.js 12, which Ubuntu 22.04 has, lacks the prefix.
const { existsSync } = require('fs');
const { dirname } = require('path');

const minNodeVersion = require('../package.json').engines.node.replace('>=', '');

/** Turns 26.15.1 into 26015001. @param {string} version */
function toNumber(version) {
  return version.split('.').reduce((number, part) => number * 1000 + Number.parseInt(part, 10), 0);
}

/** An error message, which ends with `advice`; null if this Node.js is new enough. */
function whyTooOld(advice = '') {
  const running = process.versions.node;
  if (toNumber(running) >= toNumber(minNodeVersion)) return null;
  return `replab needs Node.js ${minNodeVersion} or newer, but ${process.execPath} is ${running}${advice}.`;
}

/** An error message; null if replab is built. Only a clone has the source to build it from. */
function whyNotBuilt() {
  const root = dirname(__dirname);
  if (existsSync(`${root}/dist/cli.cjs`)) return null;
  const fix = existsSync(`${root}/src`) ? `run \`npm ci\` in ${root}` : 'install it without --ignore-scripts';
  return `replab is not built: ${fix}.`;
}

/** Prints the message, if there is one, and exits with the code for a missing program. @param {string | null} message */
function exitOn(message) {
  if (message === null) return;
  console.error(message);
  process.exit(7);
}

module.exports = { minNodeVersion, whyTooOld, whyNotBuilt, exitOn };
