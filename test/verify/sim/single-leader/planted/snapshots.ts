import type { Planted } from '../../planted/planted.ts';
import { distant, only } from './conditions.ts';

const core = 'replication/store/snapshots-core.ts';
const subscriptions = 'replication/single-leader/replica/subscriptions.ts';
const shortLogs = { modeOptions: { sync: 'none', 'log-keep': '1KB', 'election-timeout': '600ms' } };
const copying = { ...shortLogs, ...only('wipe', 'kill') };
const whole = 'after the heal the cluster becomes whole and stays so';

/** Bugs of snapshots and of trimming. */
export const snapshots: readonly Planted[] = [
  {
    bug: 'a node serves a partial snapshot: it installs the first chunk',
    edits: [
      [
        core,
        "if (chunk.end === null) return 'more';",
        "if (chunk.end === null) return (isComplete = head.base.index === head.last.index) ? 'complete' : 'more';",
      ],
    ],
    options: copying,
    caughtBy: ['an installed snapshot has the whole state of its position'],
  },
  {
    bug: 'an empty node answers reads during its copy',
    edits: [
      [
        'replication/single-leader/replica/follower-refusal.ts',
        'applied().index === 0',
        'applied().index < 0',
      ],
    ],
    options: copying,
    caughtBy: ['a node without data serves no reads'],
  },
  {
    bug: 'trimming loses the newest config',
    edits: [['verify/sim/memory-tables.ts', 'config = kept;', '']],
    options: shortLogs,
    caughtBy: ['a trimmed log keeps its newest config'],
  },
  {
    bug: 'a snapshot leaves out the identified writes',
    edits: [[core, 'takeRows(frozen.writes,', 'takeRows([].values(),']],
    options: copying,
    caughtBy: ['a node with a trimmed log recognises repeated writes'],
  },
  {
    bug: 'a snapshot names the position before its own',
    edits: [
      [
        core,
        '{ ...head, base, baseChain,',
        '{ ...head, base: { ...base, index: base.index - 1 }, baseChain,',
      ],
    ],
    options: copying,
    caughtBy: ['the base of a log is an entry that was written'],
  },
  {
    bug: 'a leader that is cut off trims what it alone has',
    edits: [
      [
        subscriptions,
        'Math.min(this.#majorityIndex, ...needed)',
        'Math.min(this.#core.durable.index, ...needed)',
      ],
    ],
    options: { ...shortLogs, ...only('isolate') },
    caughtBy: ['a leader trims only entries that reached a majority'],
  },
  {
    bug: 'an install does not list the entries that it throws away',
    edits: [
      ['replication/single-leader/replica/snapshot-receiver.ts', '  discardEntries(core,', '  void (core,'],
    ],
    options: { ...shortLogs, ...only('kill', 'isolate', 'promote-forced') },
    caughtBy: ['what was durable leaves a log only into the discarded'],
  },
  {
    bug: 'a lost chunk is not sent again',
    edits: [['replication/single-leader/replica/snapshot-sender.ts', 'gapInRound === this.#round', 'false']],
    options: { ...shortLogs, ...only('add-node'), ...distant, faultsMs: 3000 },
    caughtBy: [whole],
  },
];
