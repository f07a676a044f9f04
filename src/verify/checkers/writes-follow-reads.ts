import type { Operation } from '../history/operation.ts';
import { formatValue } from '../history/value.ts';
import { checkAtNodes, type Require, type Requirement } from './at-nodes.ts';
import type { Checker } from './checker.ts';
import { checkInCollections, type Demand, type KeyElements } from './in-collections.ts';
import { isCollection } from './provenance.ts';
import type { Subject } from './subject.ts';
import { countBefore } from '../../lib/sorted.ts';
import { entry } from './sweep.ts';
import { isOlder, shownBy, ValueVersions, type ValueVersion } from './versions.ts';
import { keyIs, describeOperation } from './words.ts';

export const writesFollowReads: Checker = {
  name: 'writes-follow-reads',
  claim:
    'After a node has shown a write of a session, it never shows data that are older than the data that the session had read before this write, for any key (sets and lists: it shows all elements that the session had seen before, and a list in this order).',
  source: 'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994',
  takes: ['register', 'cas-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: 'read at a named node that had shown a write which followed a read' },
  check(subject, outOfTime) {
    return isCollection(subject.kind)
      ? checkInCollections(subject, demandsOf, outOfTime)
      : checkAtNodes(subject, requirementOf(subject), outOfTime);
  },
};

interface Read {
  readonly operation: Operation;
  readonly version: ValueVersion;
}

/** The reads of one key in a session. */
interface KeyReads {
  /** In the order in which they ended. */
  readonly reads: Read[];
  /** For each read: the one up to it whose version began last. */
  readonly newest: Read[];
  /** By value: the read of it that ended first. */
  readonly first: Map<string, Read>;
}

function requirementOf(subject: Subject): Require {
  const byKey = keyReads(subject);
  return (shown, version) => {
    let some: Requirement | null = null;
    for (const [session, seen] of shown.bySession) {
      const known = byKey.get(version.key)?.get(session);
      if (known === undefined) continue;
      // A session's write of this key comes after all versions that the session had read, whenever these were
      // written.
      const own = shown.byKey.get(version.key)?.get(session);
      const same = known.first.get(formatValue(version.value));
      const once = version.writers.length < 2 && version.writers[0] !== own;
      if (own !== undefined && same !== undefined && once && same.operation.end < own.start) {
        return requirement(own, same, true);
      }
      const before = countBefore(known.reads.length, (i) => known.reads[i]!.operation.end >= seen.start);
      const newest = known.newest[before - 1];
      if (newest === undefined) continue;
      if (isOlder(version, newest.version)) return requirement(seen, newest, true);
      some ??= requirement(seen, newest, false);
    }
    return some;
  };
}

function keyReads(subject: Subject): ReadonlyMap<string, ReadonlyMap<string, KeyReads>> {
  const versions = new ValueVersions(subject);
  const byKey = new Map<string, Map<string, KeyReads>>();
  const byEnd = subject.operations
    .filter(({ outcome }) => outcome === 'ok')
    .toSorted((a, b) => a.end - b.end);
  for (const operation of byEnd) {
    for (const step of subject.steps[operation.id]!) {
      const shown = shownBy(step);
      if (shown === undefined) continue;
      const bySession = entry(byKey, step.key, () => new Map<string, KeyReads>());
      const { reads, newest, first } = entry(bySession, operation.session, () => ({
        reads: [],
        newest: [],
        first: new Map(),
      }));
      const read = { operation, version: versions.of(step.key, shown) };
      const before = newest.at(-1);
      reads.push(read);
      newest.push(before !== undefined && before.version.from >= read.version.from ? before : read);
      entry(first, formatValue(shown), () => read);
    }
  }
  return byKey;
}

function requirement(seen: Operation, { operation, version }: Read, broken: boolean): Requirement {
  const is = keyIs(version.key, version.value);
  return {
    seen,
    required: operation,
    broken,
    because: `before making it, its session had seen ${is} in ${describeOperation(operation)}`,
  };
}

/** Once a read of a session has shown an element, all elements that the session adds later come after it. */
function demandsOf({ views }: KeyElements): readonly Demand[] {
  return [...Map.groupBy(views, ({ read }) => read.session)].flatMap(([session, own]) => {
    const known = new Map<string, Demand>();
    for (const { read, elements } of own.toSorted((a, b) => a.read.end - b.read.end)) {
      for (const earlier of elements) {
        entry(known, earlier.text, () => ({
          earlier,
          moment: read.end,
          session,
          knownBy: read,
          because: (later) =>
            `${describeOperation(read)} had shown ${earlier.text} before the same session began ${describeOperation(later.write)}`,
        }));
      }
    }
    return Array.from(known.values());
  });
}
