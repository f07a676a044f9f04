import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import {
  descendantsOf,
  identify,
  killIdentity,
  processStateOf,
} from '../../../src/cluster/os/process-identity.ts';
import { continueTree, stopTree } from '../../../src/cluster/os/process-tree.ts';
import { withProcesses } from '../../../src/cluster/os/process-view.ts';
import { installed } from '../../support/installed.ts';
import { isLinux } from '../../support/missing.ts';
import { defineSetsid } from '../../support/setsid.ts';
import { tempDir, until } from '../../support/until.ts';

/** A shell with a child that keeps starting others, and a grandchild in a session of its own. */
const script = `
  ${defineSetsid}
  setsid sh -c 'sleep 600 & wait' &
  (while :; do sleep 0.01; done) &
  sleep 600 & wait`;

function startTree(command: string, ...args: string[]) {
  const child = spawn(command, args, { stdio: 'ignore' });
  const root = identify(child.pid!)!;
  onTestFinished(async () => {
    const all = [root, ...descendantsOf(root)];
    for (const one of all) killIdentity(one, 'SIGKILL');
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  });
  return root;
}

test('a node is stopped with all that it started, and goes on with all of it', async () => {
  const root = startTree('sh', '-c', script);
  // Without /proc, a `ps` for each process would miss those that live for only 10 ms.
  const listAtOnce = () => withProcesses(() => descendantsOf(root));
  await until('all of them to run', async () => (await listAtOnce()).length >= 5);

  await stopTree(root);
  const tree = [root, ...descendantsOf(root)];
  expect(tree.length).toBeGreaterThanOrEqual(5);
  expect(tree.map(processStateOf)).toEqual(tree.map(() => 'paused'));
  const pids = tree.map(({ pid }) => pid);
  expect(descendantsOf(root).map(({ pid }) => pid)).toEqual(pids.slice(1));

  await continueTree(root);
  await until('all of them to go on', () =>
    [root, ...descendantsOf(root)].every((one) => processStateOf(one) !== 'paused'),
  );
  await until('one more to be started', async () =>
    (await listAtOnce()).some(({ pid }) => !pids.includes(pid)),
  );
});

test.skipIf(!isLinux() || !installed(['python3'], 'apt install python3'))(
  'a parent in vfork is stopped, although it waits for its child to call exec',
  async () => {
    const fifo = join(tempDir(), 'fifo');
    // The child opens the FIFO before its exec, so it blocks there until this test opens the other end.
    const program = `import os, sys
os.mkfifo(sys.argv[1])
os.posix_spawnp('sleep', ['sleep', '600'], os.environ, file_actions=[(os.POSIX_SPAWN_OPEN, 0, sys.argv[1], os.O_RDONLY, 0)])
os.wait()`;
    const root = startTree('python3', '-c', program, fifo);
    await until('the child', () => existsSync(fifo) && descendantsOf(root).length === 1);

    const stopped = stopTree(root);
    const writer = openSync(fifo, 'r+');
    onTestFinished(() => closeSync(writer));
    await stopped;
    expect([root, ...descendantsOf(root)].map(processStateOf)).toEqual(['paused', 'paused']);
  },
);

test('a process that is gone has no descendants, and nothing is sent to anyone', async () => {
  const child = spawn('true', { stdio: 'ignore' });
  const root = identify(child.pid!) ?? { pid: child.pid!, startTime: 'gone' };
  await once(child, 'exit');
  expect(descendantsOf(root)).toEqual([]);
  await stopTree(root);
  await continueTree(root);
});
