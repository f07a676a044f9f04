import type { Planted } from '../../planted/planted.ts';
import { crowd, failing, only, straying, inMode } from './conditions.ts';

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
        inMode('copies'),
        'write.holders.add(from);',
        'write.holders.add(write.holders.has(from) ? `${from} again` : from);',
      ],
    ],
    caughtBy: [counts],
    options: straying,
  },
  {
    bug: 'an unknown outcome names all homes',
    edits: [
      [
        inMode('copies'),
        "'not-replicated', ...known }",
        "'not-replicated', ...known, holders: write.task.replicas }",
      ],
    ],
    caughtBy: [counts],
  },
  {
    bug: 'a write is acknowledged one copy too early',
    edits: [
      [
        inMode('copies'),
        'isMet(task.writeQuorum, (replica)',
        'isMet(task.writeQuorum.map((one) => ({ ...one, need: Math.max(1, one.need - 1) })), (replica)',
      ],
    ],
    caughtBy: [enough],
  },
  {
    bug: 'a write is acknowledged by the home that makes it',
    edits: [
      [
        inMode('copies'),
        'isMet(task.writeQuorum, (replica) => holders.has(replica) || fallbacks.covers(replica))',
        'holders.has(core.self)',
      ],
    ],
    caughtBy: [enough],
  },
  {
    bug: 'a deletion that finds only tombstones copies none of them',
    edits: [
      [
        inMode('copies'),
        'if (!isMet(task.writeQuorum, (replica) => holders.has(replica) || fallbacks.covers(replica)))',
        'if (write.answer.result.count !== 0 && !isMet(task.writeQuorum, (replica) => holders.has(replica) || fallbacks.covers(replica)))',
      ],
    ],
    caughtBy: [enough],
  },
  {
    bug: 'an answer names the newest version, not the one that the write made',
    edits: [[inMode('writes'), 'at: positionOfDot(dot)', 'at: positionOfDot(written.siblings.at(-1)!)']],
    caughtBy: ['an answer names the version that the write made'],
    options: { ...crowd, ...only('skew') },
  },
  {
    bug: 'the answer to a put has the context of all siblings, and only one value',
    edits: [
      [
        inMode('writes'),
        "return { result: { kind: 'siblings', values }, context };",
        "return { result: { kind: 'siblings', values: values.slice(-1) }, context };",
      ],
    ],
    caughtBy: [unseen],
  },
  {
    bug: 'a read that does not show all values answers with a context',
    edits: [
      [
        inMode('reads'),
        "const showsAll = op.kind === 'get' ||",
        "const showsAll = op.kind !== 'versions' ||",
      ],
    ],
    caughtBy: [unseen],
  },
  {
    bug: 'a write whose time is up is called refused',
    edits: [
      [
        inMode('copies'),
        "{ type: 'unknown', code: 'not-replicated', ...known }",
        "{ type: 'refused', code: 'unavailable', ...known }",
      ],
    ],
    caughtBy: ['a write that was refused or did nothing is on no disk, then and later'],
  },
  {
    bug: 'a forwarded write that arrives twice is carried out twice',
    edits: [[inMode('replica'), 'if (!this.#forwards.isNew(input, message)) return;', '']],
    caughtBy: ['a write that was sent once is carried out once'],
    options: straying,
  },
  {
    bug: 'a replica carries out writes that were forwarded to the one before',
    edits: [
      [
        inMode('forwards'),
        'if (!this.#core.isSameProcess(incarnation) || incarnation.startedAt !== this.#core.startedAt)\n      return false;',
        '',
      ],
    ],
    caughtBy: ['a write that was sent once is carried out once'],
    options: { ...crowd, ...straying, ...failing },
  },
  {
    bug: 'a read shows the first answer',
    edits: [
      [
        inMode('reads'),
        '    return read.joined;',
        '    return [...read.responses.values()][0] ?? read.joined;',
      ],
    ],
    caughtBy: [mustMeet],
  },
  {
    bug: 'synchronous repair waits for r replicas',
    edits: [[inMode('task'), 'overlapOf(quorum(readLevel, nodes))', 'quorum(readLevel, nodes)']],
    caughtBy: ['with synchronous repair, every later read meets a replica that has what a read shows'],
  },
  {
    bug: 'a write without a context does not read what it replaces',
    edits: [[inMode('writes'), "return isBlind && settings.versions !== 'lww';", 'return false;']],
    caughtBy: ['a write without a context replaces what a read would have shown'],
  },
  {
    bug: 'all replicas are shown with what the key has in sum',
    edits: [
      [
        inMode('reads'),
        'versions: versionsAt(responses.get(node))',
        'versions: versionsAt(responses.has(node) ? shown : undefined)',
      ],
    ],
    caughtBy: ['what is shown of a replica is on its disk'],
  },
];
