// Gives a clone the Node.js that bin/runtimes.txt pins for this platform, in node_modules/.node/. The scripts of npm
// find it through a link in node_modules/.bin/. Node.js 20 must be able to run this file.
//
// A pin can be missing or useless, as on FreeBSD or with musl. The Node.js that runs npm then serves, if it is new enough.
import { rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { CannotStart } from '../bin/cannot-start.mjs';
import { fetchRuntime } from '../bin/fetch-runtime.mjs';
import { isNewEnough, oldest, root } from '../bin/needs.js';
import { readPin, whyUnusable } from '../bin/runtime.mjs';

// npm leaves a folder alone whose name begins with a dot.
const folder = join(root, 'node_modules/.node');
const link = join(root, 'node_modules/.bin/node');

try {
  rmSync(link, { force: true });
  // After a `git pull`, the folder may hold the runtime of an earlier pin that is now too old.
  if (whyUnusable(join(folder, 'bin/node')) !== null) {
    rmSync(folder, { recursive: true, force: true });
    await fetchRuntime(readPin(), folder, whyUnusable);
  }
  symlinkSync('../.node/bin/node', link);
} catch (error) {
  const running = process.versions.node;
  const cause =
    error instanceof CannotStart ? 'there is none for this platform.' : /** @type {Error} */ (error).message;
  console.error(`The pinned Node.js is not installed: ${cause}`);
  if (isNewEnough(running)) console.error(`The clone uses Node.js ${running} from the PATH.`);
  else {
    console.error(
      `Node.js ${running} is too old. Install ${oldest} or newer from https://nodejs.org, and try again.`,
    );
    process.exitCode = 1;
  }
}
