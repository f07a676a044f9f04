import type { Planted } from '../../planted/planted.ts';

const following = 'replication/single-leader/replica/follower.ts';
const rewinding = 'replication/single-leader/replica/rewind.ts';

const whole = 'after the heal the cluster becomes whole and stays so';

/** Bugs of who follows: what it takes, what it says it has, what it takes back. */
export const follower: readonly Planted[] = [
  {
    bug: 'a follower acknowledges one entry more than it has',
    edits: [
      [
        'replication/single-leader/replica/follower.ts',
        'received: durable,\n    durable,',
        'received: durable,\n    durable: { ...durable, index: durable.index + 1 },',
      ],
    ],
    caughtBy: ["a leader's match is durable on the follower's present disk"],
  },
  {
    bug: 'the epoch of an append or a heartbeat is not checked',
    edits: [
      [
        'replication/single-leader/replica/fencing.ts',
        'const isOlder = ',
        'const isOlder = leader !== null && ',
      ],
    ],
    caughtBy: [whole],
  },
  {
    bug: 'heartbeats are told apart by their number alone, whatever the boot',
    edits: [
      [
        'replication/single-leader/replica/leader-watch.ts',
        'boot > echo.boot || (boot === echo.boot && seq > echo.seq)',
        'seq > echo.seq',
      ],
    ],
    caughtBy: [whole],
  },
  {
    bug: 'a held append is lost, and the next one taken: a gap is accepted',
    edits: [
      ['replication/log/log-rules.ts', "return 'gap';", 'return chained(previous, previousChain, entries);'],
    ],
    caughtBy: ['a log has an entry at every index between its base and its end'],
  },
  {
    bug: 'what is missing is not asked for again',
    edits: [[following, 'this.#newStreamAfter(gapMs);\n        return;', 'return;']],
    caughtBy: [whole],
  },
  {
    bug: 'entries are applied out of order',
    edits: [
      [
        'replication/single-leader/replica/follower.ts',
        'const entry of entries)',
        'const entry of entries.toReversed())',
      ],
    ],
    caughtBy: ['an entry is applied right after the one before it in the log'],
  },
  {
    bug: 'a rewind is skipped',
    edits: [[following, 'rewind(this.#core, fork, this.rejoin);', '']],
    caughtBy: [whole],
  },
  {
    bug: 'a node that returns follows the rejoin setting of its own old log',
    edits: [
      [
        following,
        'this.rejoin.setting = message.rejoin;',
        'this.rejoin.setting = this.#core.settings.rejoin;',
      ],
    ],
    caughtBy: ['a node removes writes only as the rejoin setting of its leader allows'],
  },
  {
    bug: 'a rewind takes back one entry too few',
    edits: [
      [
        rewinding,
        'const cut = entriesAfter(core, fork);',
        'const [kept, ...cut] = entriesAfter(core, fork);\n  fork = kept!.at;',
      ],
    ],
    caughtBy: [whole],
  },
  {
    bug: 'a rewind takes back one entry too many',
    edits: [
      [
        'replication/log/position.ts',
        'const index = Math.min(lastIndexOfEpoch(mine, i, myLast), lastIndexOfEpoch(theirs, j, theirLast));',
        'const end = Math.min(lastIndexOfEpoch(mine, i, myLast), lastIndexOfEpoch(theirs, j, theirLast));\n    const index = end < theirLast.index && end > mine[i]!.firstIndex ? end - 1 : end;',
      ],
    ],
    caughtBy: ['what is cut is not in the log of the epoch it is cut for'],
  },
  {
    bug: 'what a rewind cuts is not kept',
    edits: [[rewinding, '  rejoin.discard(cut);\n', '']],
    caughtBy: ['what was durable leaves a log only into the discarded'],
  },
  {
    bug: 'a leader that steps down forgets what it has answered',
    edits: [
      [
        'replication/single-leader/replica/acknowledged.ts',
        '  if (upTo !== undefined && at.index <= upTo.index) return true;\n',
        '',
      ],
    ],
    caughtBy: ['what was acknowledged is not listed as if it never was'],
  },
  {
    bug: 'a rewind leaves what it said was covered',
    edits: [[rewinding, '  if (core.committed.index > fork.index) core.committed = fork;\n', '']],
    caughtBy: ['committed ≤ durable ≤ received, applied ≤ received'],
  },
  {
    bug: 'a follower takes what the leader covers for what it has itself',
    edits: [
      [following, 'covered.index <= durable.index ? covered : durable', 'covered'],
      [following, "if (store.log.contains(reachable) === 'yes') ", ''],
    ],
    caughtBy: ['committed ≤ durable ≤ received, applied ≤ received'],
  },
  {
    bug: 'a follower that has to rewind answers reads meanwhile',
    edits: [[following, 'return !this.#accepted && this.#core.tailInDoubt();', 'return false;']],
    caughtBy: ['a node that has to rewind serves no reads'],
  },
  {
    bug: 'a follower that knows no leader says ok to writes',
    edits: [
      [
        'replication/single-leader/replica/follower-refusal.ts',
        "return { type: 'refused', code: deposed ? 'fenced' : 'no-leader', leader };",
        "return { type: 'ok', at: core.durable, copies: 1, result: { kind: 'written' } };",
      ],
    ],
    caughtBy: ['only a leader acknowledges writes'],
  },
];
