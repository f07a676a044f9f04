#!/usr/bin/env node
// Runs the command line: in this process if this Node.js can, else under another one. Node.js 20 must be able to load
// all files in this folder. This one is CommonJS, because the loader of ES modules would slow down every command.
const { isBuilt, isNewEnough, root } = require('./needs.js');

const { env } = process;
void start();

async function start() {
  // A Node.js that is new enough runs the command itself, but it does not hide a mistake in REPLAB_NODE.
  const named = env['REPLAB_NODE'] ?? '';
  const isMisnamed =
    named !== '' && named !== process.execPath && (await import('./runtime.mjs')).whyUnusable(named) !== null;
  if (isBuilt && isNewEnough(process.versions.node) && !isMisnamed) {
    if (env['REPLAB_HANDED_OVER'] !== undefined) endWithParent();
    require(`${root}dist/cli.cjs`);
  } else {
    const { handOver } = await import('./hand-over.mjs');
    await handOver();
  }
}

/** If the process that handed over is killed, it cannot pass a signal on. Only its channel closes. */
function endWithParent() {
  delete env['REPLAB_HANDED_OVER'];
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
  process.channel?.unref();
}
