import type { Planted } from '../../planted/planted.ts';
import { distant, electing } from './conditions.ts';

const peers = 'replication/single-leader/replica/peers.ts';
const quorumWatch = 'replication/single-leader/replica/quorum-watch.ts';
const voter = 'replication/single-leader/replica/voter.ts';
const answers = 'replication/single-leader/replica/answers.ts';
const follower = 'replication/single-leader/replica/follower-refusal.ts';

/** Bugs of leases, and of reads that must wait. */
export const leaseBugs: readonly Planted[] = [
  {
    bug: 'a delayed heartbeat renews the lease from the time of its answer',
    edits: [[peers, 'peer.echo = echo;', 'peer.echo = { ...echo, sentAt: this.#core.now };']],
    caughtBy: ['a lease needs a majority that has heard a heartbeat sent within the timeout'],
    options: electing({ sync: 'none' }, 'pause', 'cut'),
  },
  {
    bug: 'a lease lasts longer than the timeout',
    edits: [[quorumWatch, 'leaseShare = 0.8', 'leaseShare = 1.5']],
    caughtBy: ['a lease needs a majority that has heard a heartbeat sent within the timeout'],
    options: electing({ sync: 'none' }, 'isolate'),
  },
  {
    bug: 'a node votes although it has just heard a leader',
    edits: [[voter, ' || core.now < core.noVoteBeforeMs', '']],
    caughtBy: ['a leader with a lease acknowledges nothing after a successor was elected'],
    options: {
      ...{ ...electing({ sync: 'none' }, 'cut'), ...distant },
      workload: { ...electing({}).workload!, clients: 1, thinkMs: [0, 900] },
    },
  },
  {
    bug: 'a barrier read waits for no heartbeat',
    edits: [[answers, 'afterSeq === null || confirmedSeq > afterSeq', 'true']],
    caughtBy: ['a barrier read waits until a majority has heard a later heartbeat'],
    options: electing({ 'read-level': 'barrier', lease: 'off' }, 'isolate'),
  },
  {
    bug: 'a barrier read accepts the answer to the heartbeat before it',
    edits: [[answers, 'confirmedSeq > afterSeq', 'confirmedSeq >= afterSeq']],
    caughtBy: ['a barrier read waits until a majority has heard a later heartbeat'],
    options: electing({ 'read-level': 'barrier', lease: 'off' }, 'isolate'),
  },
  {
    bug: 'a write that changes nothing passes no barrier',
    edits: [[answers, "if (settings.readLevel === 'barrier')", 'if (false)']],
    caughtBy: ['a barrier read waits until a majority has heard a later heartbeat'],
    options: electing({ 'read-level': 'barrier', lease: 'off' }, 'isolate'),
  },
  {
    bug: 'a follower answers barrier reads',
    edits: [[follower, "readLevel === 'barrier' || ", '']],
    caughtBy: ['a barrier read shows all that was confirmed before it arrived'],
    options: {
      ...{ ...electing({ 'read-level': 'barrier', lease: 'off' }, 'isolate'), ...distant },
      workload: { ...electing({}).workload!, pinned: 0.5 },
    },
  },
  {
    bug: 'a durable read does not wait for the acknowledgement rule',
    edits: [[answers, 'at.index <= index && ', '']],
    caughtBy: ['a durable read shows only what the acknowledgement rule covers'],
    options: electing({ 'read-level': 'durable' }, 'isolate'),
  },
  {
    bug: 'a former leader shows what it applied, although apply is committed',
    edits: [[follower, "apply === 'committed' && ", 'false && ']],
    caughtBy: ['under apply=committed a follower shows only what has enough copies'],
    options: {
      ...electing({ sync: 'all', apply: 'committed', failover: 'manual' }, 'kill', 'promote-forced'),
      workload: { ...electing({}).workload!, clients: 6, pinned: 1, identified: 0 },
    },
  },
];
