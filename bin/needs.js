// What replab needs before it can load: its build, and a Node.js that is new enough.
const { existsSync } = require('node:fs');
const { dirname } = require('node:path');

/** The nodes call `setAuthorizer` of node:sqlite, which this release added. */
const oldest = '24.10';

const root = `${dirname(__dirname)}/`;

const isBuilt = existsSync(`${root}dist/cli.cjs`);

/** @param {string} version such as 24.10.0 */
function isNewEnough(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = oldest.split('.').map(Number);
  return major > oldestMajor || (major === oldestMajor && minor >= oldestMinor);
}

/** The way out if replab is not built. Only a clone has the source to build it from. */
function howToBuild() {
  return existsSync(`${root}src`)
    ? `Run \`npm ci\` in ${root}`
    : 'Install replab again, and let npm run its scripts: they build it.';
}

module.exports = { oldest, root, isBuilt, isNewEnough, howToBuild };
