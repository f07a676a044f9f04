import type { Planted } from '../../planted/planted.ts';
import { collecting, inMode, moving, only, standingIn } from './conditions.ts';

/** Bugs in hints, anti-entropy, the collection of tombstones, and changes of the nodes. */
export const repairBugs: readonly Planted[] = [
  {
    bug: 'a node that only routes a write makes its dot',
    edits: [
      [
        inMode('writes'),
        "if (replicas.includes(core.self) || settings.coordinator === 'any') return true;",
        'return true;',
      ],
      [inMode('writes'), 'fallbacks.has(core.self) ||', 'true ||'],
    ],
    caughtBy: ['a version leaves a disk only for a write whose client had seen it'],
  },
  {
    bug: 'a wiped disk counts its writes from 1 under the old actor',
    edits: [[inMode('partition-clocks'), 'actorOf(disk, term)', 'actorOf(disk % 1024, term)']],
    caughtBy: ['no two writes have the same dot'],
    options: only('wipe'),
  },
  {
    bug: 'a hint counts as a home for a write',
    edits: [
      [
        inMode('copies'),
        'if (write.fallbacks.has(from)) write.fallbacks.noteResponse(from);\n    else write',
        'if (write.fallbacks.has(from)) write.fallbacks.noteResponse(from);\n    write',
      ],
    ],
    caughtBy: ['an answer counts and names only homes that have the write'],
    options: standingIn,
  },
  {
    bug: 'a hint counts as a home for a read',
    edits: [[inMode('task'), 'settings.sloppyReads &&', 'settings.sloppy &&']],
    caughtBy: ['a strict read counts only answers of homes'],
    options: standingIn,
  },
  {
    bug: 'one node stands in for two homes',
    edits: [[inMode('fallback-nodes'), '!this.has(candidate) &&', '']],
    caughtBy: ['the stand-ins of a write are different nodes with a hint'],
    options: standingIn,
  },
  {
    bug: 'a stand-in keeps its actor after a handoff',
    edits: [[inMode('hints'), 'clocks.noteHintRemoved(partitionOf(key));', '']],
    caughtBy: ['a version leaves a disk only for a write whose client had seen it'],
    options: standingIn,
  },
  {
    bug: 'a newer hint replaces an older one',
    edits: [
      [
        inMode('hints'),
        'discards.join(partitionOf(key), parseVersions(old), versions, settings)',
        'versions',
      ],
    ],
    caughtBy: ['a hint stays until its home has the write, or its time is up'],
    options: standingIn,
  },
  {
    bug: 'a hint goes when it is sent',
    edits: [
      [
        inMode('handoff'),
        'delivery.sentAtMs = core.now;',
        "for (const row of delivery.rows) this.#parts.hints.remove(row, 'delivered');",
      ],
    ],
    caughtBy: ['a hint stays until its home has the write, or its time is up'],
    options: standingIn,
  },
  {
    bug: 'a confirmation removes a hint that has changed meanwhile',
    edits: [
      [
        inMode('hints'),
        'store.versions.hints.get(home, key)?.text !== text',
        'store.versions.hints.get(home, key) === null',
      ],
    ],
    caughtBy: ['a hint stays until its home has the write, or its time is up'],
    options: standingIn,
  },
  {
    bug: 'the hints from before a start are not counted',
    edits: [[inMode('hints'), 'this.#counts.created += count;', 'void count;']],
    caughtBy: ['each hint is counted as held, delivered, expired or moved'],
    options: standingIn,
  },
  {
    bug: 'a repair brings back a value whose tombstone was collected',
    edits: [[inMode('siblings'), 'covers(floor, version) || ', '']],
    caughtBy: ['a replaced or deleted value never comes back to a disk'],
    options: collecting,
  },
  {
    bug: 'tombstones are collected by their age',
    edits: [[inMode('settings'), "parseDuration(text('tombstones')) ??", '500 ??']],
    caughtBy: ['the clock of a key on a disk never shrinks'],
    options: collecting,
  },
  {
    bug: 'a tombstone goes without a floor once all homes have confirmed it',
    edits: [[inMode('tombstones'), 'covered.map(({ clock }) => clock).reduce(joinClocks)', '[]']],
    caughtBy: ['the clock of a key on a disk never shrinks'],
    options: collecting,
  },
  {
    bug: 'a node collects by its own clock alone',
    edits: [[inMode('round'), 'replica === core.self ? core.clocks', 'true ? core.clocks']],
    caughtBy: ['a tombstone goes only when all homes have had it'],
    options: collecting,
  },
  {
    bug: 'the clock of a partition jumps over a missed write',
    edits: [[inMode('partition-clocks'), 'if (counter !== counterIn(applied, actor) + 1) continue;', '']],
    caughtBy: ['the clock of a partition covers only versions that its disk has got'],
    options: collecting,
  },
  {
    bug: "a node takes a peer's clock before it has copied the keys",
    edits: [
      [
        inMode('pull'),
        '    if (parts === null) return',
        '    if (clock !== undefined) this.#parts.core.clocks.merge(partition, clock);\n    if (parts === null) return',
      ],
    ],
    caughtBy: ['the clock of a partition covers only versions that its disk has got'],
    options: collecting,
  },
  {
    bug: 'no tombstone is ever collected',
    edits: [[inMode('round'), '= collect &&', '= false &&']],
    caughtBy: ['after the heal the cluster becomes whole and stays so'],
  },
  {
    bug: 'the nodes change in one step',
    edits: [[inMode('move-plan'), "change: { to, phase: 'copying' } })", 'nodes: to })']],
    caughtBy: ['a read shows each acknowledged write whose quorum overlaps with its own'],
    options: moving,
  },
  {
    bug: 'keys that no client reads do not move',
    edits: [[inMode('move-plan'), 'this.#gains = listGains(facts);', '']],
    caughtBy: ['each acknowledged write reaches all homes in the end'],
    options: { ...moving, workload: { ...moving.workload!, named: 1 } },
  },
  {
    bug: 'a write waits only for the old homes while keys move',
    edits: [
      [
        inMode('task'),
        'writeSets.flatMap((nodes) => quorum(writeLevel, nodes))',
        'quorum(writeLevel, writeSets[0]!)',
      ],
    ],
    caughtBy: ['a write is acknowledged when as many homes have it as its client waits for'],
    options: moving,
  },
  {
    bug: 'a node that gets a partition back goes on with its old actor',
    edits: [[inMode('partition-clocks'), 'floor: [], asHome: null }', 'floor: [] }']],
    caughtBy: ['a version leaves a disk only for a write whose client had seen it'],
    options: moving,
  },
  {
    bug: 'a local quorum is in the region of the node that makes the write',
    edits: [[inMode('task'), "asker.kind === 'node' ? asker.node : self", 'self']],
    caughtBy: ['a write is acknowledged when as many homes have it as its client waits for'],
  },
];
