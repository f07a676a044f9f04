// Runs the command line under another Node.js. Node.js 20 cannot replace its own process, so the other one is a child.
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { isatty } from 'node:tty';
import { CannotStart } from './cannot-start.mjs';
import { howToBuild, isBuilt, root } from './needs.js';
import { findRuntime } from './runtime.mjs';

/**
 * Starts the command under a Node.js that can run it, or reports why there is none.
 * @returns {Promise<void>}
 */
export async function handOver() {
  const args = process.argv.slice(2);
  try {
    if (!isBuilt) {
      const why = 'Its folder dist/ is missing.';
      throw new CannotStart({ code: 'not-built', what: 'The program is not built.', why, fix: howToBuild() });
    }
    // A press of the tab key must not start a download.
    runUnder(await findRuntime({ mayFetch: args[0] !== '__complete' }), args);
  } catch (error) {
    if (!(error instanceof CannotStart)) throw error;
    error.report(args);
  }
}

/**
 * The child gets this process's streams and signals, and this process ends as the child does.
 * @param {string} node
 * @param {readonly string[]} args
 */
function runUnder(node, args) {
  // A terminal sends SIGINT and SIGQUIT to the child too, and a second SIGINT would end it without its clean-up.
  const isAtTerminal = [0, 1, 2].some((stream) => isatty(stream));
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGHUP', 'SIGUSR2'])) {
    const isTyped = isAtTerminal && (signal === 'SIGINT' || signal === 'SIGQUIT');
    process.on(signal, () => isTyped || child.kill(signal));
  }
  const child = spawn(node, [`${root}bin/replab.js`, ...args], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, REPLAB_HANDED_OVER: '1' },
  });
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code);
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
    // Node.js ignores some signals, such as SIGPIPE.
    process.exit(128 + constants.signals[signal]);
  });
}
