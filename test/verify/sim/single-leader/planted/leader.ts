import { bulky, busy, forgetful, only, straying } from './conditions.ts';
import type { Planted } from '../../planted/planted.ts';

const leading = 'replication/single-leader/replica/leader.ts';
const answers = 'replication/single-leader/replica/answers.ts';
const rule = 'replication/single-leader/ack-rule.ts';
const stream = 'replication/single-leader/replica/stream.ts';

const ruleHolds = 'ok is sent only when the acknowledgement rule holds';

/** Bugs of who leads: what it counts, what it answers, what it sends. */
export const leader: readonly Planted[] = [
  {
    bug: 'sync K asks for one follower fewer',
    edits: [[rule, 'count: sync.count,', 'count: sync.count - 1,']],
    caughtBy: [ruleHolds],
  },
  {
    bug: 'a majority that forgets the leader is one of it, rounded down',
    edits: [[rule, 'majorityOf(members) - 1', 'majorityOf(members) - 2']],
    caughtBy: [ruleHolds],
  },
  {
    bug: 'a majority of old entries counts before one of the own epoch is held (Raft 5.4.2)',
    edits: [[rule, "sync.kind === 'majority' && index < facts.epochFirst ? 0 : index", 'index']],
    caughtBy: [ruleHolds],
    options: { modeOptions: { sync: 'majority' }, ...only('promote', 'isolate') },
  },
  {
    bug: 'any follower counts for the one that sync NODE names',
    edits: [[rule, 'facts.held.get(node) ?? 0', 'nthHighest(facts, 1)']],
    caughtBy: [ruleHolds],
  },
  {
    bug: 'ack applied counts what is received',
    edits: [[leading, 'held: this.#peers.held(settings.ack)', "held: this.#peers.held('received')"]],
    caughtBy: [ruleHolds],
    options: { modeOptions: { sync: '1', ack: 'applied' } },
  },
  {
    bug: 'degraded without saying so',
    edits: [
      [
        'replication/single-leader/replica/sync-watch.ts',
        "      this.#core.trace('sync-degraded', { at });\n",
        '',
      ],
    ],
    caughtBy: ['a leader that goes on without its followers says so'],
  },
  {
    bug: 'a leader that lost its followers acknowledges, whatever it was told to do then',
    edits: [[leading, 'this.sync.degraded ? this.#core.durable', 'this.sync.lost ? this.#core.durable']],
    caughtBy: [ruleHolds],
  },
  {
    bug: 'an answer counts a copy too many',
    edits: [['replication/single-leader/replica/peers.ts', 'let copies = 1;', 'let copies = 2;']],
    caughtBy: ['copies are no more than disks hold'],
  },
  {
    bug: 'copies are counted by index, of a write that was discarded too',
    edits: [[answers, 'own ? this.#copiesOf(op.at.index) : 0', 'this.#copiesOf(op.at.index)']],
    caughtBy: ['no copies are claimed of what is not in the log'],
  },
  {
    bug: 'an answer names the position after the write',
    edits: [
      [
        answers,
        "{ type: 'ok', at: write.at, copies, result: write.result }",
        "{ type: 'ok', at: { ...write.at, index: write.at.index + 1 }, copies, result: write.result }",
      ],
    ],
    caughtBy: ["an acknowledged write is on its leader's disk"],
  },
  {
    bug: 'an ack counts whatever its stream, by its index alone',
    edits: [
      ['replication/single-leader/replica/leader.ts', 'stream.stream === message.stream && ', ''],
      [
        'replication/single-leader/replica/leader.ts',
        " && this.#core.store.log.contains(message.received) === 'yes'",
        '',
      ],
    ],
    caughtBy: ["a leader's match is durable on the follower's present disk"],
    options: { ...straying, ...only('promote-forced', 'isolate', 'promote') },
  },
  {
    bug: 'what is covered is told under the present epoch',
    edits: [
      [
        leading,
        '{ epoch: epochAt(epochs, index), index }',
        '{ epoch: index === 0 ? epochAt(epochs, 0) : this.epoch, index }',
      ],
    ],
    caughtBy: ['what a replica says it holds is on its disk'],
  },
  {
    bug: 'a write whose outcome is unknown is called refused',
    edits: [
      [
        answers,
        "const outcome: Outcome = { type: 'unknown', code, at, copies };",
        "const outcome: Outcome = { type: 'refused', code: 'turn-failed' };",
      ],
    ],
    caughtBy: ['a refused write did not happen'],
  },
  {
    bug: 'whoever waits for copies is forgotten when the leader steps down',
    edits: [['replication/single-leader/replica/answers.ts', ', ...this.#copiesWaits.splice(0)', '']],
    caughtBy: ['every request is answered'],
    options: { ...busy, ...only('promote-forced', 'isolate') },
  },
  {
    bug: 'a write that waits alone is not answered',
    edits: [
      [
        'replication/single-leader/replica/pending.ts',
        'return this.#writes.splice(0, count);',
        'return this.#writes.splice(0, count).slice(1);',
      ],
    ],
    caughtBy: ['a whole cluster takes a write'],
  },
  {
    bug: 'a repeated write is not recognised',
    edits: [
      [
        answers,
        'identified ? state.repeated(client, seq) : null',
        'null as ReturnType<typeof state.repeated>',
      ],
    ],
    caughtBy: ['a write with an identity is executed once in a log'],
  },
  {
    bug: 'a repeated write answers what it would be now',
    edits: [
      [
        answers,
        'this.#wait(id, repeated.at, repeated.result);',
        "this.#wait(id, repeated.at, { kind: 'written' });",
      ],
    ],
    caughtBy: ['a repeated write answers what the first one did'],
  },
  {
    bug: 'a read says the position that is covered, and shows what is not',
    edits: [
      [
        'replication/single-leader/replica/core.ts',
        'at: state.applied(), copies: 1, result: state.read(op)',
        'at: this.committed, copies: 1, result: state.read(op)',
      ],
    ],
    caughtBy: ['a read shows what the log makes at its position'],
  },
  {
    bug: 'a leader does not listen to higher epochs',
    edits: [
      ['replication/single-leader/replica/fencing.ts', 'leader !== null && !fences', 'leader !== null'],
    ],
    caughtBy: ['no ok to a write received after a higher epoch was known'],
  },
  {
    bug: 'nobody looks at the epoch a client has seen',
    edits: [
      [
        'replication/single-leader/replica/replica.ts',
        'admitClient(request.epochSeen)',
        'admitClient(undefined)',
      ],
    ],
    caughtBy: ['no ok to a write received after a higher epoch was known'],
    options: forgetful,
  },
  {
    bug: 'a follower that a client told of a higher epoch does not keep it in mind',
    edits: [
      [
        'replication/single-leader/replica/fencing.ts',
        'this.#roles.vote(epochSeen',
        'if (this.#roles.leader !== null) this.#roles.vote(epochSeen',
      ],
    ],
    caughtBy: ['no ok to a write received after a higher epoch was known'],
    options: forgetful,
  },
  {
    bug: 'a restarted leader goes on although it promised a higher epoch',
    edits: [
      [
        'replication/single-leader/replica/roles.ts',
        'voted.disk === disk && sameEpoch(newest, voted)',
        'newest.disk === disk',
      ],
    ],
    caughtBy: ['at most one leader per epoch'],
  },
  {
    bug: 'a leader takes more than the window on its way to one follower',
    edits: [[stream, 'const windowBytes = 1024 * 1024;', 'const windowBytes = 2 * 1024 * 1024;']],
    caughtBy: ['what a follower has not acknowledged stays within the window'],
    options: bulky,
  },
  {
    bug: 'the window opens by what was sent, not by what was acknowledged',
    edits: [
      [
        stream,
        'this.#unacked[0]!.index <= this.received.index) {',
        'this.#unacked[0]!.index <= this.received.index + 8) {',
      ],
    ],
    caughtBy: ['what leaves a leader unacknowledged stays within the window'],
    options: bulky,
  },
  {
    bug: 'a stream begun again sends again from its beginning',
    edits: [
      [
        'replication/single-leader/replica/subscriptions.ts',
        'if (message.stream === stream.stream) stream.open();',
        'if (message.stream === stream.stream) (peer.stream = new Stream(this.#core, input.from, input.disk, message)).open();',
      ],
    ],
    caughtBy: ['a stream sends each entry once, in order'],
  },
  {
    bug: 'a leader chains entries to the beginning, not to the entry before',
    edits: [['replication/store/log-core.ts', 'seal(lastChain, {', 'seal(zeroChain, {']],
    caughtBy: ['an entry is chained to the one before'],
  },
];
