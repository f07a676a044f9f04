import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { installErrors } from '../../../src/cluster/control/errors/install-errors.ts';
import type { labErrors } from '../../../src/cluster/control/errors/lab-errors.ts';
import type { loadErrors } from '../../../src/cluster/control/errors/load-errors.ts';
import { openResp } from '../../../src/cluster/servers/drivers/resp-connection.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { sessionErrors } from '../../../src/cluster/control/errors/session-errors.ts';
import type { sinkErrors } from '../../../src/cluster/control/errors/sink-errors.ts';
import { paths } from '../../../src/cluster/state/state-dir.ts';
import type { versionErrors } from '../../../src/cluster/control/errors/leaderless-errors.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { until } from '../../support/until.ts';
import { clusterDirIn } from '../remains.ts';
import type { User } from './user.ts';
import { oneNode, type Advice } from './recipe.ts';

const brief = 'load register --for 100ms';
const background = 'load register --background --rate 10/s';

export const labAdvice: Readonly<Record<keyof typeof labErrors, Advice>> = {
  'bad-lab': { forPeople: 'what the lab is to do' },
  'no-such-lab': [{ line: 'lab show leader-folower', then: ['lab show leader-follower'] }],
  'no-labs': { forPeople: 'where the labs are' },
  'lab-exists': { forPeople: 'what the new lab is to be called' },
  'answers-exist': { forPeople: 'whether the other file is still needed' },
};

export const sinkAdvice: Readonly<Record<keyof typeof sinkErrors, Advice>> = {
  'sink-failed': { forPeople: 'the address and the state of another server' },
  'sink-not-opened': { forPeople: 'the address and the state of another server' },
  'no-such-store': { forPeople: 'which store is meant' },
  'sink-other-rule': { forPeople: 'where the file of the rule is' },
  'sink-fenced': { forPeople: 'when the newest leader can be reached' },
  'sink-foreign': { forPeople: 'whether the documents are still needed' },
  'sink-newer': { forPeople: 'installing the newer replab' },
  'sink-misfit': { forPeople: 'what the documents should contain' },
  'no-such-document': { forPeople: 'which document is meant' },
  'bad-rule': { forPeople: 'what the rule is to do' },
};

export const installAdvice: Readonly<Record<keyof typeof installErrors, Advice>> = {
  'not-installed': { forPeople: 'installing a program' },
  'no-installer': { forPeople: 'installing a program' },
  'no-package': { forPeople: 'which version is meant' },
  'install-failed': { forPeople: 'the state of the network and of the disk' },
  'cache-unusable': { forPeople: 'where the cache is to be' },
  'not-downloaded': { forPeople: 'which server is meant' },
  'server-in-use': { forPeople: 'whether the cluster is still needed' },
};

async function killLoad(user: User): Promise<void> {
  // Loads are numbered over the life of a cluster.
  await user.ok('up -q --nodes 1');
  await user.ok(background);
  const { loads } = JSON.parse(await user.ok('load ls --json')) as { loads: { pid: number | null }[] };
  process.kill(loads.at(-1)!.pid!, 'SIGKILL');
}

const canLimit = spawnSync('prlimit', ['--version']).status === 0;

async function startLimited({ shell }: User): Promise<void> {
  await shell.run(['up', '-q', '--nodes', '1'], { under: ['prlimit', '--nofile=400'] });
}

export const loadAdvice: Readonly<Record<keyof typeof loadErrors, Advice>> = {
  'several-histories': [{ before: [brief, brief], line: 'check', then: ['check l1'] }],
  'no-such-history': [{ line: 'check l9', then: ['check l1'] }],
  'no-such-run': [{ line: 'watch --once --replay c9', then: ['watch --once --replay c1'] }],
  'several-loads': [{ before: [background, background], line: 'load stop' }],
  'no-such-load': [{ before: [brief], line: 'load stop l9', then: ['load stop l1'] }],
  'no-writing-load': [{ up: null, before: ['up -q --nodes 1'], line: 'wait writes' }],
  'load-running': [{ up: oneNode, before: [background], line: 'check' }],
  'load-lost': [{ up: null, before: killLoad, line: 'load stop l1', then: ['status'] }],
  'too-many-clients': canLimit
    ? [{ up: null, before: startLimited, line: 'load register --ops 10 --clients 900' }]
    : { notMade: 'prlimit (util-linux) is not installed' },
  'load-failed': { notMade: 'a process that cannot be started' },
};

async function damageSession(user: User): Promise<void> {
  await user.ok('put x 1 --as alice');
  for (const name of ['alice.json', 'alice.lock'])
    writeFileSync(join(paths.sessions(clusterDirIn(user.shell.env, 'c1')), name), '{ scratched');
}

async function keepBusy(user: User): Promise<void> {
  await user.ok('cut client:n1');
  const history = join(clusterDirIn(user.shell.env, 'c1'), 'history', 'manual.ndjson');
  void user.say(`put x busy --as alice --timeout ${longLimit}`);
  await until('the write to hold the session', () => readFileSync(history, 'utf8').includes('busy'));
}

export const sessionAdvice: Readonly<Record<keyof typeof sessionErrors, Advice>> = {
  'bad-token': { forPeople: 'which token is meant' },
  'no-such-session': [{ line: 'token show alice' }],
  'session-unreadable': [{ before: damageSession, line: 'put x 1 --as alice' }],
  // The cut goes on for longer than the `--timeout` of the line, so the fix has to give it more time.
  'identity-busy': [
    { before: keepBusy, line: 'get x --as alice --timeout 1s', afterError: ['cut client:n1 --for 2s'] },
  ],
  'not-seen-yet': [
    {
      before: ['isolate n1', 'promote n2 --force', 'put x 1 --at n2 --as alice'],
      line: 'put x 2 --at n1 --as alice --guarantee monotonic-writes',
      then: [undefined, 'put x 2 --as alice'],
    },
  ],
  'write-lost': { notMade: 'sessions go on by themselves, and the next answer says what is lost' },
};

const leaderless = '--mode leaderless';

/** As many users as a key has versions write it, and none has read it. */
async function writeApart(user: User): Promise<void> {
  const { nodes } = JSON.parse(await user.ok('status --json')) as Snapshot;
  const n1 = openResp(nodes[0]!.address.direct!, new URL(await user.ok('url')).password);
  for (let i = 0; i < 64; i += 1)
    await n1.ask(['RL.PUT', 'x', `${i}`], longLimitMs, [['RL.SESSION', `user${i}`]]);
  n1.close();
}

export const versionAdvice: Readonly<Record<keyof typeof versionErrors, Advice>> = {
  unavailable: [
    {
      up: leaderless,
      before: ['isolate n1', 'wait suspects'],
      line: 'put x 1 --at n1',
    },
  ],
  'not-repaired': [{ up: leaderless, before: ['kill n3'], line: 'repair n3' }],
  'bad-quorum': [{ up: leaderless, line: 'put x 1 --w 4', then: ['put x 1 --w 3'] }],
  'too-many-siblings': [{ up: leaderless, before: writeApart, line: 'put x 1 --as alice' }],
  'versions-missing': [
    {
      up: leaderless,
      before: ['isolate n1', 'put x 1 --as alice --at n1 --w one', 'wait suspects'],
      line: 'get x --as alice --at n2 --guarantee read-your-writes',
    },
  ],
};
