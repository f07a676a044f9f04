import { openResp } from '../../../src/cluster/servers/drivers/resp-connection.ts';
import type { SingleLeaderSnapshot } from '../../../src/modes/single-leader/client/view.ts';
import type { nodeErrors } from '../../../src/cluster/control/errors/node-errors.ts';
import type { leaderErrors } from '../../../src/cluster/control/errors/single-leader-errors.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import type { User } from './user.ts';
import { oneNode, waiting, type Advice, type Recipe } from './recipe.ts';

/** n1 led, is cut off, and n2 leads. */
const deposed = ['isolate n1', 'promote n2 --force'];

const whileItWaits = (...during: readonly string[]): Recipe => ({
  before: waiting,
  line: 'put x 1',
  during,
  then: ['get x'],
});

/** n1 is told of a later epoch by a client: it leads no more, and hears of no other leader. */
async function depose(user: User): Promise<void> {
  for (const line of ['put x 1', ...deposed]) await user.ok(line);
  const { nodes } = JSON.parse(await user.ok('status --json')) as SingleLeaderSnapshot;
  const n1 = openResp(nodes[0]!.address.direct!, new URL(await user.ok('url')).password);
  const preface = ['RL.SESSION', 'alice', 'EPOCH', nodes[1]!.epoch!.text];
  await n1.ask(['RL.PUT', 'x', '2'], longLimitMs, [preface]);
  n1.close();
}

/** n1 is busy with one commit for ten seconds. */
async function keepBusy(user: User): Promise<void> {
  await user.ok('disk n1 slow 10s');
  const write = user.ok(`put x 1 --timeout ${longLimit}`);
  await Promise.race([write, user.ok(`expect nodes[0].isSilent --within ${longLimit}`)]);
}

const otherPages = '--log wal --page-size n3=8192';

const quorum = ['set failover=quorum', 'wait caught-up'];

export const nodeAdvice: Readonly<Record<keyof typeof nodeErrors | keyof typeof leaderErrors, Advice>> = {
  'node-down': [
    { before: ['kill n2'], line: 'get x --read n2' },
    { before: ['cut client:n2 --reset'], line: 'get x --read n2' },
    { before: ['stop n3'], line: 'promote n3' },
  ],
  'no-such-copy': [{ line: 'disk n2 restore monday' }],
  'node-silent': [{ before: ['pause n2'], line: 'promote n2' }],
  'still-silent': [{ up: oneNode, before: keepBusy, line: 'url @leader --timeout 1s' }],
  'no-such-shard': { forPeople: 'which shard is meant' },
  'wrong-type': { forPeople: 'what the other client is to do' },
  'login-refused': { forPeople: 'the password of the server' },
  'partly-done': { forPeople: 'which statements are missing' },
  'sql-error': { forPeople: 'which statement is meant' },
  'sql-not-allowed': { forPeople: 'which statement is meant' },
  'sql-time-limit': { forPeople: 'how the statement can be cheaper' },
  behind: [
    {
      before: ['isolate n3', 'put x 1', 'wait caught-up n2', 'kill n1'],
      line: 'promote n3',
      then: ['put y 1', 'promote n3', 'put y 1'],
    },
  ],
  'no-quorum': [
    {
      before: ['set lease=on read-level=barrier write-timeout=300ms', 'partition n1/n2,n3'],
      line: 'get x',
      then: [[`set write-timeout=${longLimit}`, 'get x']],
    },
  ],
  'no-majority': [
    { before: [...quorum, 'isolate n3'], line: 'promote n3' },
    { before: [...quorum, 'kill n1,n2 --wipe', 'start n1,n2'], line: 'promote n3', then: ['put x 1'] },
  ],
  'no-data': ['failover', 'promote n3'].map((line) => ({
    before: ['put x 1', 'kill n1,n2', 'kill n3 --wipe', 'start n3'],
    line,
  })),
  'still-joining': [
    {
      up: '--nodes 2',
      before: ['put x 1', 'isolate n1', 'node add --background'],
      line: 'switchover n3',
    },
  ],
  'has-subset': [
    {
      up: '--log trigger --publish t',
      before: ['kill n1'],
      line: 'promote n2',
      then: ['put x 1'],
    },
  ],
  'not-skippable': [{ up: otherPages, line: 'skip n3', then: ['put x 1'] }],
  'no-follower': [{ before: ['kill n2,n3'], line: 'switchover' }],
  'not-reached': [
    { before: ['isolate n3', 'put x 1'], line: 'promote n3' },
    { before: ['cut n2:n1'], line: 'switchover n2' },
    { before: ['disk n1 full'], line: 'promote n2' },
  ],
  'leader-lost': { forPeople: 'whether the old leader comes back' },
  'not-taken-over': [{ before: ['disk n2 full'], line: 'promote n2' }],
  'not-leader': [{ line: 'put x 1 --at n2' }],
  'leader-unknown': [
    {
      before: ['isolate n3', `expect 'nodes[id="n3"].suspects[0]="n1"' --within ${longLimit}`],
      line: 'put x 1 --at n3',
      then: [undefined, 'get x --read n3'],
    },
  ],
  'no-leader': [
    { before: ['kill n1'], line: 'put x 1' },
    { before: ['stop n1'], line: 'set sync=1' },
    { before: ['set election-timeout=3s', ...quorum, 'kill n1'], line: 'set sync=1' },
    { before: [...quorum, 'kill n1,n2'], line: 'put x 1' },
    { before: ['kill n1 --wipe', 'start n1'], line: 'put x 1' },
    { before: ['pause n1', `expect '$count(leaders)=0' --within ${longLimit}`], line: 'get x' },
    { before: ['promote n2', 'kill all'], line: 'put x 1' },
    { up: '--shards 2', before: ['kill n2'], line: 'put y 1' },
  ],
  fenced: [{ before: depose, line: 'put x 2 --at n1' }],
  'stale-leader': { notMade: 'only clients of their own say which epoch they have seen' },
  copying: [{ before: ['put x 1', 'kill n3 --wipe', 'isolate n3', 'start n3'], line: 'get x --read n3' }],
  rewinding: [
    {
      before: [
        'put x 1',
        'set rejoin=refuse',
        'wait caught-up',
        'partition n1/n2,n3',
        'put x 2',
        'failover',
        'heal',
        `expect 'nodes[0].keptOut' --within ${longLimit}`,
      ],
      line: 'get x --read n1',
      then: [undefined, 'wait caught-up'],
    },
  ],
  stopped: [{ up: otherPages, line: 'get x --read n3', then: ['get x'] }],
  'turn-failed': [{ before: ['disk n1 full'], line: 'put x 1' }],
  'not-an-integer': [{ before: ['put x hello'], line: 'incr x' }],
  overflow: [{ before: ['put x 9223372036854775807'], line: 'incr x' }],
  contended: { forPeople: 'an operation of a load, which counts it' },
  'too-large': { forPeople: 'what to leave out' },
  unsupported: [
    { line: 'put x 1 --w 2' },
    { up: oneNode, line: 'conflicts' },
    { line: 'repair', then: ['diff'] },
    { up: oneNode, line: 'edit cart add tea' },
    { up: '--mode leaderless --nodes 1', line: 'wait caught-up', then: ['diff'] },
    { up: '--mode leaderless --nodes 1', line: 'failover', then: ['put x 1'] },
    { up: '--mode leaderless --nodes 1', line: 'log' },
  ],
  overloaded: { forPeople: 'which of their clients can wait' },
  'cross-shard': { forPeople: 'whether the keys belong together' },
  'not-replicated': [
    { before: ['set sync=all write-timeout=200ms', 'kill n3'], line: 'put x 1', then: ['wait caught-up'] },
    { before: ['set sync=all write-timeout=200ms', 'isolate n3'], line: 'put x 1', then: ['wait caught-up'] },
  ],
  'stepped-down': [whileItWaits('promote n2 --force', 'heal')],
  recovered: { notMade: 'the disk fails between two steps of a node' },
  'commit-failed': { notMade: 'the disk fails within a step of a node' },
  'node-stopping': [whileItWaits('stop n1')],
  // Not a paused leader: the supervisor does not show it as the leader, so the client sends nothing.
  'no-answer': [{ before: ['cut client:n1'], line: 'put x 1 --timeout 1s' }],
  // The timeout has to expire during the search for a leader, which waits 500 ms for the paused node.
  'not-sent': [
    {
      before: ['pause n1', `expect '$count(leaders)=0' --within ${longLimit}`],
      line: 'put x 1 --timeout 400ms',
    },
  ],
  'connection-lost': [whileItWaits('kill n1')],
};
