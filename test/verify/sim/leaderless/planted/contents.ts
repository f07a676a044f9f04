import type { Planted } from '../../planted/planted.ts';
import { crowd, forgetful, only, inMode } from './conditions.ts';

const shrinks = 'the clock of a key on a disk never shrinks';
const leaves = 'a version leaves a disk only for a write whose client had seen it';
const sameDot = 'no two writes have the same dot';

/** Bugs that show on the disks. */
export const contents: readonly Planted[] = [
  {
    bug: 'a home overwrites what it has with what it receives',
    edits: [[inMode('keys'), 'discards.join(partition, local, versions, settings)', 'versions']],
    caughtBy: [shrinks],
  },
  {
    bug: 'a node counts its writes anew after each start',
    edits: [
      [
        inMode('partition-clocks'),
        'clock = parseStoredClock(this.#store.versions.partition(partition).clock);',
        'clock = { ...parseStoredClock(this.#store.versions.partition(partition).clock), counter: 0 };',
      ],
    ],
    caughtBy: [sameDot],
  },
  {
    bug: 'an older copy of a disk comes back under the old id',
    edits: [
      [
        'verify/sim/disk.ts',
        'node: this.#node });\n    this.#incarnation += 1;\n    this.#replace();',
        'node: this.#node });\n    this.#replace();',
      ],
    ],
    caughtBy: [sameDot],
    options: { ...crowd, ...only('restore') },
  },
  {
    bug: 'a node that is no home of a key makes versions of it',
    edits: [
      [
        inMode('writes'),
        "if (replicas.includes(core.self) || settings.coordinator === 'any') return true;",
        'return true;',
      ],
      [inMode('writes'), 'fallbacks.has(core.self) ||', 'true ||'],
      [inMode('writes'), 'const isReplica = task.replicas.includes(core.self);', 'const isReplica = true;'],
    ],
    caughtBy: ['only the homes of a key have it'],
  },
  {
    bug: 'a node repairs its copy of a key although its disk is full',
    edits: [[inMode('keys'), "if (store.local.isFull()) return 'refused';", '']],
    caughtBy: ['a full disk ends no turn'],
    options: { ...crowd, ...only('disk-stays-full') },
  },
  {
    bug: 'the clock of a key lacks the newest write',
    edits: [
      [inMode('siblings'), 'clock: joinClocks(old.clock, vector)', 'clock: joinClocks(old.clock, context)'],
    ],
    caughtBy: ['the clock of a key covers its versions'],
  },
  {
    bug: 'a write replaces versions that its client has not seen',
    edits: [[inMode('siblings'), 'old.siblings.filter((sibling) => !covers(context, sibling))', '[]']],
    caughtBy: [leaves],
  },
  {
    bug: 'a join keeps only versions that both sides have',
    edits: [[inMode('siblings'), 'hasVersion(b, version) || !hasSeen(b, version)', 'hasVersion(b, version)']],
    caughtBy: [leaves],
  },
  {
    bug: 'with lww, the version that comes last wins',
    edits: [
      [
        inMode('siblings'),
        '  return left.toSorted(compareAge);',
        "  return rule === 'lww' ? all.slice(-1) : left.toSorted(compareAge);",
      ],
    ],
    caughtBy: ['with lww, the newest version stays'],
  },
  {
    bug: 'a repeated write is not recognised',
    edits: [[inMode('writes'), 'if (repeated !== undefined) this', 'if (false) this']],
    caughtBy: ['a home does not make a version again that it still has'],
  },
  {
    bug: 'read repair sends the first answer, not the join of all',
    edits: [
      [
        inMode('reads'),
        '    read.responses.set(from, versions);\n',
        '    read.responses.set(from, versions);\n    read.first ??= versions;\n',
      ],
      [
        inMode('reads'),
        '#store({ id, task, joined, holders }',
        '#store({ id, task, first: joined, holders }',
      ],
    ],
    caughtBy: ['with synchronous repair, every later read meets a replica that has what a read shows'],
    options: forgetful,
  },
  {
    bug: 'a digest keeps the versions that were replaced',
    edits: [[inMode('keys'), 'subtractHash(after.digest, before.digest)', 'after.digest']],
    caughtBy: ['the digests of two nodes are equal exactly if both have the same versions'],
  },
  {
    bug: 'a deleted key still counts',
    edits: [[inMode('keys'), 'after.live - before.live', 'Math.max(0, after.live - before.live)']],
    caughtBy: ['a node counts the keys that have a value'],
  },
];
