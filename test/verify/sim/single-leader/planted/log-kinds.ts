import type { Planted } from '../../planted/planted.ts';
import { only } from './conditions.ts';

const state = 'replication/store/state-core.ts';
const kinds = 'replication/log/log-kinds.ts';
const messages = 'replication/single-leader/replica/follower.ts';

const whole = 'after the heal the cluster becomes whole and stays so';
const sameDigest = 'equal position and chain, equal digest';
const fits = 'a write in a log fits the values before it, and writes a key';
const rewinds = 'a node that can rewind takes no snapshot instead';
const saysIt = 'an acknowledged write is the entry it is said to be';

/** Leaders are replaced while they have writes that no other node has. */
const forking = {
  nodes: ['n1', 'n2', 'n3'],
  faultsMs: 4000,
  modeOptions: { sync: 'none', 'election-timeout': '600ms' },
  ...only('isolate', 'promote-forced'),
};

const runOnce = '      assignKeys(medium, plan.assignments);\n';
const undoFails = 'if (opposite === null || applyBody(medium, opposite) !== null) return false;';

/** Bugs of the logical, the statement and the trigger log. */
export const logKindBugs: readonly Planted[] = [
  {
    bug: 'a logical log has the new value in place of the old one',
    edits: [
      [
        kinds,
        "({ kind: 'rows', changes }),",
        "({ kind: 'rows', changes: changes.map((one) => ({ ...one, old: one.old && (one.new ?? one.old) })) }),",
      ],
    ],
    caughtBy: [fits],
  },
  {
    bug: 'an undo of rows does not swap old and new values, and a snapshot hides that',
    edits: [[state, 'changes: inverse(body.changes)', 'changes: body.changes.toReversed()']],
    options: forking,
    caughtBy: [rewinds],
  },
  {
    bug: 'a follower runs an operation twice',
    edits: [
      [
        state,
        runOnce,
        `${runOnce}const again = planWrite(body.op, kv.get);\nif (again.ok) assignKeys(medium, again.assignments);\n`,
      ],
    ],
    log: 'statement',
    caughtBy: [sameDigest],
  },
  {
    bug: 'every node runs an increment as a put',
    edits: [['replication/store/write-plan.ts', "addInt64(get(key) ?? '0', by)", "addInt64('0', by)"]],
    log: 'statement',
    caughtBy: [saysIt],
  },
  {
    bug: 'a statement log has a swap that failed',
    edits: [
      [
        state,
        'if (assignments.length === 0) return',
        "if (assignments.length === 0 && op.kind !== 'cas') return",
      ],
    ],
    log: 'statement',
    caughtBy: [fits],
  },
  {
    bug: 'the undo of an operation pretends to succeed',
    edits: [
      [state, undoFails, 'if (applyBody(medium, opposite ?? { kind: "epochStart" }) !== null) return false;'],
    ],
    log: 'statement',
    options: forking,
    caughtBy: [sameDigest],
  },
  {
    bug: 'a follower does not tell its leader that it cannot undo an entry',
    edits: [[messages, 'Math.max(log.base().index, undoFloor)', 'log.base().index']],
    log: 'statement',
    options: forking,
    caughtBy: [whole],
  },
  {
    bug: 'rejoin refuse protects only the writes of a logical log',
    edits: [['replication/single-leader/replica/rejoin.ts', 'writeKinds.some(', "['rows'].some("]],
    log: 'statement',
    options: { ...forking, modeOptions: { ...forking.modeOptions, rejoin: 'refuse' } },
    caughtBy: ['a node removes writes only as the rejoin setting of its leader allows'],
  },
  {
    bug: 'a trigger log misses all deletes of a write but the first',
    edits: [[kinds, 'changes: changes.map((change)', 'changes: changes.slice(0, 1).map((change)']],
    log: 'trigger',
    options: { modeOptions: { sync: 'none' } },
    caughtBy: [saysIt],
  },
  {
    bug: 'a follower ignores the deletes of a trigger log',
    edits: [
      [
        state,
        'body.changes.map((change) => addOld',
        'body.changes.filter((one) => one.new).map((change) => addOld',
      ],
    ],
    log: 'trigger',
    caughtBy: [sameDigest],
  },
  {
    bug: 'a rewind cuts the changes of a trigger log without undoing them',
    edits: [
      [
        state,
        "body.kind === 'config' ? body : null",
        "body.kind === 'config' ? body : { kind: 'rows', changes: [] }",
      ],
    ],
    log: 'trigger',
    options: forking,
    caughtBy: [sameDigest],
  },
  {
    bug: 'the undo floor stays after a snapshot',
    edits: [['replication/single-leader/replica/snapshot-receiver.ts', '  core.undoFloor = 0;\n', '']],
    log: 'trigger',
    options: forking,
    caughtBy: [rewinds],
  },
  {
    bug: 'a store writes a logical log, whatever the option says',
    edits: [[state, 'logKinds[medium.logKind]', 'logKinds.logical']],
    log: 'trigger',
    caughtBy: ['a write is logged as the kind of log says'],
  },
];
