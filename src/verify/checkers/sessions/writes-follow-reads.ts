import { describeOldRead, ShownAtNodes, writerOf } from './at-nodes.ts';
import type { Checker } from '../checker.ts';
import { checkInCollections, type Demand, type KeyElements } from './in-collections.ts';
import { isCollection } from '../values/provenance.ts';
import { SessionReads } from './session-reads.ts';
import {
  alike,
  searchSources,
  type Objection,
  type RegisterRead,
  type SourceRule,
} from '../values/source-search.ts';
import { entry } from '../walk.ts';
import { valueVersionsOf } from '../values/versions.ts';
import { keyIs, describeOperation } from '../words.ts';

export const writesFollowReads: Checker = {
  name: 'writes-follow-reads',
  claim:
    'After a node has shown a write of a session, it never shows data that are older than the data that the session had read before this write, for any key (sets and lists: it shows all elements that the session had seen before, and a list in this order).',
  source: 'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994',
  takes: ['register', 'cas-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: 'read at a node that has shown a write made after a read' },
  check(subject, outOfTime) {
    return isCollection(subject.kind)
      ? checkInCollections(subject, demandsOf, outOfTime)
      : searchSources(subject, valueVersionsOf(subject), registerRule(), outOfTime);
  },
};

function registerRule(): SourceRule {
  const shown = new ShownAtNodes(({ session }) => session);
  const known = new SessionReads();
  return {
    learn(read, trail) {
      shown.learn(read, trail);
      known.learn(read, trail);
    },
    limitsOf(read) {
      const { key } = read.version;
      let strictest: readonly [seen: RegisterRead, cause: RegisterRead] | undefined;
      for (const seen of shown.before(read, null)) {
        const cause = known.newest(writerOf(seen).session, key, seen.version.from);
        if (cause !== undefined && cause.version.from > (strictest?.[1].version.from ?? -Infinity))
          strictest = [seen, cause];
      }
      if (strictest === undefined) return null;
      const ofKey = shown.before(read, key);
      return {
        floor: strictest[1].version.from,
        tooOld: () => objectTo(read, ...strictest, alike.later),
        // A session's write of this key comes after all versions that the session had read, whenever these were written.
        replaced(source) {
          for (const seen of ofKey) {
            const cause = known.first(writerOf(seen).session, source, seen.version.from);
            if (cause !== undefined && seen.version !== source)
              return objectTo(read, seen, cause, alike.none);
          }
          return null;
        },
      };
    },
  };
}

/** `seen` showed a write whose session had made the read `cause` before. */
function objectTo(read: RegisterRead, seen: RegisterRead, cause: RegisterRead, scope: number): Objection {
  const { key, value } = cause.version;
  return {
    reads: [
      [seen, alike.laterOfSession],
      [cause, scope],
    ],
    why: () =>
      describeOldRead(
        read,
        seen,
        `before making it, its session had seen ${keyIs(key, value)} in ${describeOperation(cause.operation)}`,
      ),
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
