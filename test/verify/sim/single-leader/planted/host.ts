import { busy, crowded, only } from './conditions.ts';
import type { Planted } from '../../planted/planted.ts';

const turn = 'replication/turn.ts';
const node = 'verify/sim/node.ts';
const stays = 'after the heal the cluster becomes whole and stays so';

/** Bugs of the turn: commit, recovery, order of inputs; and of the process around it. */
export const host: readonly Planted[] = [
  {
    bug: 'acknowledged before durable: a commit that failed is taken for one that did not',
    edits: [
      [
        'verify/sim/memory-store.ts',
        '        files.commit();\n',
        '        try { files.commit(); } catch { dropTurn(); }\n',
      ],
    ],
    caughtBy: ['an acknowledged write is the entry it is said to be'],
    options: only('commit-fails'),
  },
  {
    bug: 'entries leave for followers before they are durable',
    edits: [
      [
        'verify/sim/memory-store.ts',
        '        files.commit();\n',
        '        try { files.commit(); } catch { dropTurn(); }\n',
      ],
      [
        'replication/single-leader/replica/stream.ts',
        'while (this.#sent.index < this.#core.durable.index) {',
        'while (this.#sent.index < Math.max(this.#core.durable.index, fresh.at(-1)?.at.index ?? 0)) {',
      ],
    ],
    caughtBy: ['equal positions have equal chains'],
    options: only('commit-fails'),
  },
  {
    bug: 'the effects of a failed turn are sent',
    edits: [
      [
        turn,
        'return this.#recover(requests, phase, messageOf(error), clock);',
        'return [...effects, ...this.#recover(requests, phase, messageOf(error), clock)];',
      ],
    ],
    caughtBy: ['a read is made at a position of the log'],
    options: { ...busy, ...crowded, ...only('disk-full', 'commit-fails') },
  },
  {
    bug: 'the replica outlives a failed turn: its memory is ahead of its disk',
    edits: [
      [turn, '    this.#replica = null;\n    try {', '    try {'],
      [turn, 'const replica = this.#create();', 'const replica = this.#replica ?? this.#create();'],
    ],
    caughtBy: ['durable is the end of the log on disk'],
  },
  {
    bug: 'a commit that threw is reported as a refusal',
    edits: [[turn, "phase === 'step'\n          ?", "phase !== 'appended'\n          ?"]],
    caughtBy: ['a refused write did not happen'],
  },
  {
    bug: 'the requests of a failed turn are refused, and stepped again with the next',
    edits: [
      [node, 'taken.slice(drawn.length).filter(', '(drawn.length < taken.length ? taken : []).filter('],
    ],
    caughtBy: ['a refused write does not happen later'],
    options: only('disk-full'),
  },
  {
    bug: 'what was open before a failed turn is never answered',
    edits: [[turn, 'for (const id of this.#open) {', 'for (const id of [] as RequestId[]) {']],
    caughtBy: ['every request is answered'],
  },
  {
    bug: 'timers are stepped before messages',
    edits: [
      [
        node,
        "return [...arrivals, ...due.map((name) => ({ type: 'timer', name }) as const)];",
        "return [...due.map((name) => ({ type: 'timer', name }) as const), ...arrivals];",
      ],
    ],
    caughtBy: ['timers are stepped after what arrived'],
  },
  {
    bug: 'after a long pause timers do not wait for what arrived meanwhile',
    edits: [[node, 'if (this.#drainFirst && !all) return arrivals;', '']],
    caughtBy: ['after a long pause all that arrived is stepped before any timer'],
  },
  {
    bug: 'a wiped disk comes back under its old id',
    edits: [
      [
        'verify/sim/disk.ts',
        'return diskOf(this.#node, this.#incarnation);',
        'return diskOf(this.#node, 1);',
      ],
    ],
    caughtBy: ["a leader's match is durable on the follower's present disk"],
    options: only('wipe', 'isolate'),
  },
  {
    bug: 'messages of an older boot, or of a wiped disk, are taken',
    edits: [
      [
        'verify/sim/network.ts',
        '    if (sender.disk !== known.disk || sender.boot !== known.boot) return false;\n',
        '',
      ],
    ],
    caughtBy: [stays],
    options: only('kill-process', 'isolate'),
  },
  {
    bug: 'a boot is not counted: messages of a process and of the one before it look alike',
    edits: [['verify/sim/memory-node.ts', 'countBoot: () => void (boot += 1)', 'countBoot: () => undefined']],
    caughtBy: [stays],
  },
  {
    bug: 'an accident in a branch that is seldom taken',
    edits: [
      [
        'replication/single-leader/replica/rewind.ts',
        '  core.durable = log.last();',
        '  core.durable = (log as unknown as { end(): Position }).end();',
      ],
    ],
    caughtBy: ['a turn fails only when a fault makes it fail'],
  },
  {
    bug: 'an accident at the start of a disk that was used before',
    edits: [
      [
        'replication/single-leader/replica/roles.ts',
        'else this.current.start();',
        'else (newest.number > 0 ? this.leader! : this.current).start();',
      ],
    ],
    caughtBy: ['recovery fails only when a fault makes it fail'],
  },
  {
    bug: 'an accident when someone looks',
    edits: [
      [
        'replication/single-leader/replica/replica.ts',
        'leader: leading ? self : role.knownLeader,',
        'leader: leading ? self : role.knownLeader!.slice(),',
      ],
    ],
    caughtBy: ['nothing throws by accident'],
  },
];
