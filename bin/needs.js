// What replab needs before it can load: its build, and a Node.js that is new enough.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

// An `import` would also load the parts of node:fs that Node.js otherwise loads on first use.
const { existsSync } = /** @type {typeof import('node:fs')} */ (createRequire(import.meta.url)('node:fs'));

/** The nodes call `setAuthorizer` of node:sqlite, which this release added. */
export const oldest = '24.10';

export const root = fileURLToPath(new URL('..', import.meta.url));

export const isBuilt = existsSync(`${root}dist/cli.js`);

/** @param {string} version such as 24.10.0 */
export function isNewEnough(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [oldestMajor = 0, oldestMinor = 0] = oldest.split('.').map(Number);
  return major > oldestMajor || (major === oldestMajor && minor >= oldestMinor);
}

/** The way out if replab is not built. Only a clone has the source to build it from. */
export function howToBuild() {
  return existsSync(`${root}src`)
    ? `Run \`npm ci\` in ${root}`
    : 'Install replab again, and let npm run its scripts: they build it.';
}
