import type { Planted } from '../../planted/planted.ts';
import { crowd, forgetful, only } from './conditions.ts';

const replica = 'replication/leaderless/replica.ts';
const writes = 'replication/leaderless/writes.ts';
const siblings = 'replication/leaderless/siblings.ts';
const keys = 'replication/leaderless/keys.ts';
const reads = 'replication/leaderless/reads.ts';

const shrinks = 'the clock of a key on a disk never shrinks';
const leaves = 'a version leaves a disk only for a write whose client had seen it';
const sameDot = 'no two writes have the same dot';

/** Bugs that show on the disks. */
export const contents: readonly Planted[] = [
  {
    bug: 'a home overwrites what it has with what it receives',
    edits: [
      [
        replica,
        'return this.#keys.join(key, versions);',
        'this.#keys.set(key, this.#keys.get(key), versions);\nreturn true;',
      ],
    ],
    caughtBy: [shrinks],
  },
  {
    bug: 'a node counts its writes anew after each start',
    edits: [
      [writes, 'counter: store.versions.nextCounter(partitionOf(key), known)', 'counter: this.#made + 1'],
    ],
    caughtBy: [sameDot],
  },
  {
    bug: 'an older copy of a disk comes back under the old id',
    edits: [
      [
        'verify/sim/disk.ts',
        'node: this.#node });\n    this.#life += 1;\n    this.#replace();',
        'node: this.#node });\n    this.#replace();',
      ],
    ],
    caughtBy: [sameDot],
    options: { ...crowd, ...only('restore') },
  },
  {
    bug: 'a node that is no home of a key makes versions of it',
    edits: [
      [replica, 'return replicas.includes(this.#core.self) && !this', 'return replicas.length > 0 && !this'],
    ],
    caughtBy: ['only the homes of a key have it'],
  },
  {
    bug: 'a node repairs its copy of a key although its disk is full',
    edits: [[keys, 'if (this.#core.store.local.isFull()) return false;', '']],
    caughtBy: ['a full disk ends no turn'],
    options: { ...crowd, ...only('disk-stays-full') },
  },
  {
    bug: 'the clock of a key lacks the newest write',
    edits: [
      [
        siblings,
        'clock: joinClocks(joinClocks(old.clock, context), dot)',
        'clock: joinClocks(old.clock, context)',
      ],
    ],
    caughtBy: ['the clock of a key covers its versions'],
  },
  {
    bug: 'a write replaces versions that its client has not seen',
    edits: [
      [
        siblings,
        'const kept = old.siblings.filter((one) => !covers(context, one));',
        'const kept = old.siblings.filter((one) => covers(context, one) && !covers(context, one));',
      ],
    ],
    caughtBy: [leaves],
  },
  {
    bug: 'a join keeps only versions that both sides have',
    edits: [[siblings, 'has(b, version) || !covers(b.clock, version)', 'has(b, version)']],
    caughtBy: [leaves],
  },
  {
    bug: 'with lww, the version that comes last wins',
    edits: [[siblings, 'return versions.toSorted(compareAge).slice(-1);', 'return versions.slice(-1);']],
    caughtBy: ['with lww, the newest version stays'],
  },
  {
    bug: 'a repeated write is not recognised',
    edits: [[writes, 'if (repeated !== undefined) this', 'if (repeated !== undefined && need < 0) this']],
    caughtBy: ['a home does not make a version again that it still has'],
  },
  {
    bug: 'read repair sends the first answer, not the join of all',
    edits: [
      [reads, '  joined: KeyVersions;\n', '  joined: KeyVersions;\n  first?: KeyVersions;\n'],
      [
        reads,
        '    held.set(from, versions);\n',
        '    held.set(from, versions);\n    read.first ??= versions;\n',
      ],
      [reads, '#store({ id, task, joined }: Read, ', '#store({ id, task, first: joined }: Read, '],
    ],
    caughtBy: ['with synchronous repair, every later read meets a replica that has what a read shows'],
    options: forgetful,
  },
  {
    bug: 'a digest keeps the versions that were replaced',
    edits: [
      [
        keys,
        'this.#add(partition, subtractHash(store.versions.digest(partition), before));',
        'this.#add(partition, subtractHash(store.versions.digest(partition), live ? 0 : before));',
      ],
    ],
    caughtBy: ['the digests of two nodes are equal exactly if both have the same versions'],
  },
  {
    bug: 'a deleted key still counts',
    edits: [[keys, 'Number(live) - Number(hasValue(old))', 'Number(live && !hasValue(old))']],
    caughtBy: ['a node counts the keys that have a value'],
  },
];
