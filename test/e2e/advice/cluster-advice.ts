import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import type { clusterErrors } from '../../../src/cluster/control/errors/cluster-errors.ts';
import type { fileErrors } from '../../../src/cluster/control/errors/file-errors.ts';
import type { programErrors } from '../../../src/cluster/control/errors/program-errors.ts';
import { killIdentity, waitGone } from '../../../src/cluster/os/process-identity.ts';
import { paths } from '../../../src/cluster/state/state-dir.ts';
import { longLimitMs } from '../../support/limits.ts';
import { clusterDirIn, recordIn } from '../remains.ts';
import type { User } from './user.ts';
import { oneNode, waiting, type Advice } from './recipe.ts';

const toSupervisor =
  (signal: 'SIGKILL' | 'SIGSTOP') =>
  async ({ shell }: User): Promise<void> => {
    const { supervisor } = recordIn(shell.env, 'c1');
    killIdentity(supervisor, signal);
    if (signal === 'SIGKILL') await waitGone([supervisor], longLimitMs);
  };

async function damageRecord(user: User): Promise<void> {
  await user.ok('down --keep');
  writeFileSync(join(clusterDirIn(user.shell.env, 'c1'), 'cluster.json'), '{"schema":');
}

/** Its files are no database any more. */
async function damageStore(user: User): Promise<void> {
  await user.ok('stop n2');
  const { disk } = recordIn(user.shell.env, 'c1').nodes[1]!;
  const dir = paths.nodeData(clusterDirIn(user.shell.env, 'c1'), 'n2', disk);
  for (const name of readdirSync(dir)) writeFileSync(join(dir, name), 'scratched');
}

/** The record of a cluster that 0.6.0 has started. */
function ageRecord({ shell }: User): Promise<void> {
  const present = recordIn(shell.env, 'c1');
  const record = { ...present, recording: { ...present.recording, version: '0.6.0' } };
  return writeFile(join(clusterDirIn(shell.env, 'c1'), 'cluster.json'), JSON.stringify(record));
}

/** As an earlier replab left it. */
async function ageStore(user: User): Promise<void> {
  await user.ok('down --keep');
  const { disk } = recordIn(user.shell.env, 'c1').nodes[0]!;
  const sql = new DatabaseSync(
    join(paths.nodeData(clusterDirIn(user.shell.env, 'c1'), 'n1', disk), 'node.db'),
  );
  sql.exec('pragma user_version = 4');
  sql.close();
  const record = join(clusterDirIn(user.shell.env, 'c1'), 'cluster.json');
  writeFileSync(record, readFileSync(record, 'utf8').replace('highestEpoch', 'highestBallot'));
}

export const clusterAdvice: Readonly<
  Record<keyof typeof clusterErrors | keyof typeof fileErrors | keyof typeof programErrors, Advice>
> = {
  'over-limit': { forPeople: 'what to leave out' },
  usage: [{ line: 'kill', then: ['kill n2'] }],
  'attach-failed': { forPeople: 'the address and the login of another server' },
  'bad-setting': [
    { line: 'set sync=foo', then: ['set sync=1'] },
    { up: oneNode, line: 'set mode=leaderless', then: ['hints'] },
  ],
  'settings-conflict': [
    { line: 'set on-sync-lost=handover' },
    { up: '--mode leaderless --nodes 1', line: 'set w=9', then: ['put x 1'] },
    { before: ['set catch=older fencing=off'], line: 'set fencing=on' },
    { before: ['set failover=quorum'], line: 'set catch=shoot' },
  ],
  'setting-fixed': [
    {
      up: '--mode leaderless --nodes 1',
      line: 'set versions=lww',
      then: [`expect 'options.versions="lww"'`],
    },
    {
      up: '--mode leaderless --regions eu,us --nodes 3 --n 1 --w 1 --r 1',
      before: ['node rm n1'],
      line: 'set versions=lww',
      then: ['put x 1 --region us'],
    },
  ],
  'bad-fault': [{ line: 'partition half', then: ['partition n1/n2,n3'] }],
  'bad-regions': [{ line: 'up -c c2 --regions eu,eu', then: ['status'] }],
  'bad-history': [
    { line: 'check package.json', then: ['check test/verify/checkers/histories/register.ndjson'] },
  ],
  'several-clusters': [{ up: oneNode, before: ['up -c c2 --nodes 1'], line: 'status' }],
  'no-cluster': [{ up: null, line: 'status' }],
  'no-such-cluster': [
    { up: oneNode, line: 'status -c nope', then: ['status -c c1'] },
    { up: oneNode, line: 'status -c c2', then: [undefined, 'status'] },
    { up: oneNode, line: 'down -c nope', then: ['down -c c1'] },
  ],
  'cluster-kept': [{ up: oneNode, before: ['down --keep'], line: 'status -c c1', then: [undefined, 'up'] }],
  'supervisor-gone': [
    { up: oneNode, before: toSupervisor('SIGKILL'), line: 'status', then: [undefined, 'up'] },
  ],
  'state-lost': { notMade: 'only what is under way then sees it: lost-directory.test.ts starts it anew' },
  'no-such-node': { forPeople: 'which node is meant' },
  'no-such-region': [{ up: oneNode, line: 'put x 1 --region mars' }],
  'selector-empty': [{ before: ['kill n1'], line: 'put x 1 --at @leader' }],
  'no-such-fault': [
    { before: ['isolate n2'], line: 'heal f99', then: ['status', 'wait caught-up'] },
    { line: 'heal f99', then: ['status'] },
  ],
  'cluster-exists': [{ up: oneNode, line: 'up', then: [undefined, 'status -c c1-2'] }],
  'kept-differs': [
    { up: oneNode, before: ['down --keep'], line: 'up --nodes 2', then: ['status', undefined] },
  ],
  'init-changed': {
    notMade: 'it needs a file that changes between two starts; test/e2e/baseline.test.ts has one',
  },
  'port-taken': { forPeople: 'which port is free' },
  stopping: { forPeople: 'it ends by itself' },
  bypassed: { notMade: 'it needs a real engine; test/e2e/engines/direct.test.ts plants a connection' },
  'not-ready': { notMade: 'nodes without a fault that do not catch up in half a minute' },
  'reset-incomplete': { notMade: 'a disk that fails at that moment' },
  'no-such-program': { forPeople: 'where the program is' },
  'program-broke': { forPeople: 'the program has to change' },
  'program-refused': { forPeople: 'why the program gives this error' },
  'program-unsure': { forPeople: 'why the program gives this error' },
  'program-mistake': { forPeople: 'the program has to change' },
  'init-failed': { forPeople: 'which statement is meant' },
  'baseline-incomplete': { forPeople: 'the set-up has to change' },
  'serve-failed': { forPeople: 'the output of the server says what is wrong' },
  'no-upstream': { forPeople: 'the database belongs to the user' },
  'server-not-kept': { forPeople: 'the server has to change' },
  'before-each-failed': { forPeople: 'the output of the command says what is wrong' },
  'setup-failed': { forPeople: 'the output of the command says what is wrong' },
  'wrong-database': {
    forPeople: 'whether the program needs that database; wrong-database.test.ts follows the advice',
  },
  'reader-failed': { forPeople: 'the log says what is wrong' },
  'supervisor-failed': { forPeople: 'the log says what is wrong' },
  'node-failed': { notMade: 'a node that ends by itself while it starts' },
  'server-failed': { forPeople: 'the log says what is wrong' },
  'store-unusable': [
    { before: damageStore, line: 'start n2' },
    {
      before: ['disk n2 full', 'put x 2', 'kill n2'],
      line: 'start n2',
    },
  ],
  // With less than 100 ms left for the supervisor to answer, the fix is a longer `--timeout`, which does not help here.
  unresponsive: [{ up: oneNode, before: toSupervisor('SIGSTOP'), line: 'status --timeout 1s', then: ['up'] }],
  'wrong-token': { forPeople: 'who started the cluster' },
  'bad-message': { forPeople: 'which version started the cluster' },
  leftovers: { notMade: 'a process that the kernel does not end' },
  'no-free-port': { forPeople: 'which cluster or program can end' },
  'limit-too-low': { forPeople: 'limits are those of their shell' },
  'state-unwritable': { forPeople: 'rights in their own directories' },
  'state-corrupt': [{ up: oneNode, before: damageRecord, line: 'status -c c1', then: ['up'] }],
  'recording-unreadable': { forPeople: 'which run to repeat' },
  'state-foreign': { forPeople: 'files that are not ours' },
  'disk-full': { forPeople: 'which files to remove' },
  'state-older': [{ up: oneNode, before: ageStore, line: 'up' }],
  'runs-older': [
    { up: oneNode, before: ageRecord, line: 'status' },
    { up: oneNode, before: ageRecord, line: 'up', then: ['status'] },
  ],
  'state-newer': { forPeople: 'which version to install' },
  'not-written': { forPeople: 'which files to remove' },
  'not-saved': { notMade: 'a disk that fails between a command and its end' },
  'directory-unsafe': { forPeople: 'directories that are not ours' },
  timeout: [
    { before: ['isolate n3', 'put x 1'], line: 'wait caught-up --timeout 1s' },
    { before: ['link n1:n3 --delay 3s', 'put x 1'], line: 'wait caught-up --timeout 1s' },
    { before: ['kill n1'], line: 'wait leader --timeout 1s' },
    { before: ['promote n3', 'isolate n2', 'put x 3', 'kill n1'], line: 'wait caught-up --timeout 1s' },
    { line: 'wait leader n2 --timeout 1s' },
    { line: 'wait no-leader --timeout 1s' },
    { before: ['pause n2'], line: 'get x --read n2 --timeout 1s' },
  ],
  interrupted: [
    { before: waiting, line: 'incr x', during: 'interrupted', then: ['get x'] },
    { before: waiting, line: 'put x 1 --as alice', during: 'interrupted', then: ['get x'] },
  ],
  terminated: [{ before: ['put x 1', ...waiting], line: 'del x', during: 'terminated', then: ['get x'] }],
  internal: { forPeople: 'a fault of ours, to report' },
};
