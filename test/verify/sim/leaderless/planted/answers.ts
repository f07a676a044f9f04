import type { Planted } from '../../planted/planted.ts';
import { crowd, failing, only, straying } from './conditions.ts';

const replica = 'replication/leaderless/replica.ts';
const writes = 'replication/leaderless/writes.ts';
const reads = 'replication/leaderless/reads.ts';

const counts = 'an answer counts and names only homes that have the write';
const enough = 'a write is acknowledged when as many homes have it as its client waits for';
const unseen = 'a context covers no version that its client has not seen';
const mustMeet = 'a read shows what so many replicas had that it must meet one of them';

/** Bugs that show in the answers to clients. */
export const answers: readonly Planted[] = [
  {
    bug: 'a home that answers twice counts as two copies',
    edits: [
      [
        writes,
        'write.holders.add(from);',
        'write.holders.add(write.holders.has(from) ? `${from} again` : from);',
      ],
    ],
    caughtBy: [counts],
    options: straying,
  },
  {
    bug: 'an unknown outcome names all homes',
    edits: [[writes, 'holders: [...holders], ...this', 'holders: task.replicas, ...this']],
    caughtBy: [counts],
  },
  {
    bug: 'a write is acknowledged one copy too early',
    edits: [[writes, 'write.holders.size < write.task.need', 'write.holders.size < write.task.need - 1']],
    caughtBy: [enough],
  },
  {
    bug: 'a write is acknowledged by the home that makes it',
    edits: [[writes, 'if (task.need === 1) this', 'if (task.need > 0) this']],
    caughtBy: [enough],
  },
  {
    bug: 'a deletion that finds only tombstones copies none of them',
    edits: [
      [writes, 'if (newest === undefined) {', 'if (newest === undefined || valuesOf(seen).length === 0) {'],
    ],
    caughtBy: [enough],
  },
  {
    bug: 'an answer names the newest version, not the one that the write made',
    edits: [
      [
        writes,
        "{ type: 'ok', at, copies: holders.size,",
        "{ type: 'ok', at: positionOfDot(write.written.siblings.at(-1)!), copies: holders.size,",
      ],
    ],
    caughtBy: ['an answer names the version that the write made'],
    options: { ...crowd, ...only('skew') },
  },
  {
    bug: 'the answer to a put has the context of all siblings, and only one value',
    edits: [
      [
        writes,
        "return { result: { kind: 'siblings', values }, context };",
        "return { result: { kind: 'siblings', values: values.slice(-1) }, context };",
      ],
    ],
    caughtBy: [unseen],
  },
  {
    bug: 'a read that does not show all values answers with a context',
    edits: [[reads, "const showsAll = op.kind === 'get' ||", "const showsAll = op.kind !== 'versions' ||"]],
    caughtBy: [unseen],
  },
  {
    bug: 'a write whose time is up is called refused',
    edits: [
      [
        writes,
        "{ type: 'unknown', code: 'not-replicated', ...known }",
        "{ type: 'refused', code: 'unavailable', ...known }",
      ],
    ],
    caughtBy: ['a write that was refused or did nothing is on no disk, then and later'],
  },
  {
    bug: 'a forwarded write that arrives twice is carried out twice',
    edits: [[replica, 'if (this.#forwards.isNew(input, message)) this', 'this']],
    caughtBy: ['a write that was sent once is carried out once'],
    options: straying,
  },
  {
    bug: 'a replica carries out writes that were forwarded to the one before',
    edits: [
      [
        'replication/leaderless/forwards.ts',
        'if (!this.#core.isSameProcess(life) || life.startedAt !== this.#core.startedAt) return false;',
        '',
      ],
    ],
    caughtBy: ['a write that was sent once is carried out once'],
    options: { ...crowd, ...straying, ...failing },
  },
  {
    bug: 'a read shows the first answer',
    edits: [[reads, '} else if (held.size >= read.need) {', '} else if (held.size > 0) {']],
    caughtBy: [mustMeet],
  },
  {
    bug: 'synchronous repair waits for r replicas',
    edits: [
      [reads, 'Math.min(task.replicas.length, n - need + 1)', 'Math.min(task.replicas.length, need, n)'],
    ],
    caughtBy: ['with synchronous repair, every later read meets a replica that has what a read shows'],
  },
  {
    bug: 'a write without a context does not read what it replaces',
    edits: [
      [writes, "return isBlind && this.#core.settings.versions === 'dotted';", 'return isBlind && need < 0;'],
      [
        writes,
        'needsRead({ op, request, context }: Task)',
        'needsRead({ op, request, context, need }: Task)',
      ],
    ],
    caughtBy: ['a write without a context replaces what a read would have shown'],
  },
  {
    bug: 'all replicas are shown with what the key has in sum',
    edits: [
      [
        reads,
        'versions: versionsAt(held.get(node))',
        'versions: versionsAt(held.has(node) ? shown : undefined)',
      ],
    ],
    caughtBy: ['what is shown of a replica is on its disk'],
  },
];
