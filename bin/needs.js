// What replab needs before it can load: its build, and a Node.js that is new enough.
const { existsSync } = require('node:fs');
const { dirname } = require('node:path');

/** The oldest major version of Node.js that runs replab. `engines` in package.json has the same number. */
const oldest = 26;

const root = `${dirname(__dirname)}/`;

const isBuilt = existsSync(`${root}dist/cli.cjs`);

/** @param {string} version such as 26.1.0 */
function isNewEnough(version) {
  return Number.parseInt(version, 10) >= oldest;
}

/** The way out if replab is not built. Only a clone has the source to build it from. */
function howToBuild() {
  return existsSync(`${root}src`)
    ? `Run \`npm ci\` in ${root}`
    : 'Install replab again, and let npm run its scripts: they build it.';
}

module.exports = { oldest, root, isBuilt, isNewEnough, howToBuild };
