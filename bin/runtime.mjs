// Finds a Node.js that is new enough. It looks in the same places as bin/replab, in the same order.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { homedir, machine, type, userInfo } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { CannotStart } from './cannot-start.mjs';
import { fetchRuntime } from './fetch-runtime.mjs';
import { isNewEnough, oldest, root } from './needs.js';

const installOne = `Node.js ${oldest} or newer from https://nodejs.org, and put it on the PATH or set REPLAB_NODE to its path.`;

/**
 * Returns the path of a Node.js that has proved to run. Fetches one if there is none and `mayFetch`.
 * @param {{ mayFetch: boolean }} options
 * @returns {Promise<string>}
 */
export async function findRuntime({ mayFetch }) {
  const named = process.env['REPLAB_NODE'];
  if (named)
    return requireUsable(
      resolve(named),
      `Unset REPLAB_NODE, or set it to the path of Node.js ${oldest} or newer.`,
    );

  const ofClone = join(root, 'node_modules/.node/bin/node');
  if (whyUnusable(ofClone) === null) return ofClone;

  const pin = readPin();
  const folder = join(cacheFolder(), pin.spec);
  const node = join(folder, 'bin/node');
  if (!existsSync(folder) && mayFetch) {
    const running = process.versions.node;
    process.stderr.write(
      `replab needs Node.js ${oldest} or newer, and this is ${running}. It fetches ${pin.spec} with npm, once, into ${cacheFolder()}.\n`,
    );
    await fetchRuntime(pin, folder, whyUnusable).catch((/** @type {unknown} */ error) => {
      const why = `This is Node.js ${running}, and replab could not fetch ${pin.spec}: ${/** @type {Error} */ (error).message}`;
      throw noRuntime(why, `Remove that cause and try again. Or install ${installOne}`);
    });
  }
  return requireUsable(node, `Remove ${folder}, and replab fetches it again.`);
}

/** @returns {import('./fetch-runtime.mjs').Pin} */
export function readPin() {
  const here = `${type()} ${machine()}`;
  const rows = readFileSync(new URL('runtimes.txt', import.meta.url), 'utf8').split('\n');
  const [, , spec, integrity] = rows.find((row) => row.startsWith(`${here} `))?.split(' ') ?? [];
  if (spec !== undefined && integrity !== undefined) return { spec, integrity };
  throw noRuntime(
    `This is Node.js ${process.versions.node}, and replab knows no package with a newer one for ${here}.`,
    `Install ${installOne}`,
  );
}

function cacheFolder() {
  const given = process.env['XDG_CACHE_HOME'] ?? '';
  return join(isAbsolute(given) ? given : join(homedir() || userInfo().homedir, '.cache'), 'replab');
}

/** @param {string} node @param {string} fix */
function requireUsable(node, fix) {
  const reason = whyUnusable(node);
  if (reason !== null) throw noRuntime(`${node} ${reason}.`, fix);
  return node;
}

/**
 * Says why replab cannot use this program; null if it can.
 * @param {string} node
 * @returns {string | null}
 */
export function whyUnusable(node) {
  const { error, stdout, stderr } = spawnSync(resolve(node), ['--version'], { encoding: 'utf8' });
  if (error !== undefined) return `does not run (${/** @type {NodeJS.ErrnoException} */ (error).code})`;
  const version = /^v(\d+\.\d+\.\d+)/.exec(stdout)?.[1];
  if (version === undefined)
    return `does not run as Node.js (${stderr.split('\n')[0] || 'it names no version'})`;
  return isNewEnough(version) ? null : `is Node.js ${version}`;
}

/** @param {string} why @param {string} fix */
function noRuntime(why, fix) {
  return new CannotStart({ code: 'no-runtime', what: `Node.js ${oldest} or newer is missing.`, why, fix });
}
