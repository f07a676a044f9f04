/**
 * Writes follow reads: a node that shows a write also has all that the writer had read before it.
 *
 *     ann: write question=1
 *     bob:                    read question → 1   write answer=1
 *     at node n2:                                                  read answer → 1   read question → nil    violated
 */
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

/** For registers. If a value has several writes, the search picks the one that each read saw (its source). */
function registerRule(): SourceRule {
  const shown = new ShownAtNodes(({ session }) => session);
  const sessionReads = new SessionReads();
  return {
    learn(read, trail) {
      shown.learn(read, trail);
      sessionReads.learn(read, trail);
    },
    limitsOf(read) {
      const { key } = read.version;

      // Each earlier read at this node (`proof`) has shown a write. Its writer may have read this key before (`cause`).
      // The newest of these causes is the oldest version that the node may show.
      let strictest: { readonly proof: RegisterRead; readonly cause: RegisterRead } | undefined;
      for (const proof of shown.before(read, null)) {
        const cause = sessionReads.newest(writerOf(proof).session, key, proof.version.from);
        if (cause !== undefined && cause.version.from > (strictest?.cause.version.from ?? -Infinity))
          strictest = { proof, cause };
      }
      if (strictest === undefined) return null;

      const ofKey = shown.before(read, key);
      return {
        floor: strictest.cause.version.from,
        tooOld: () => objectTo(read, strictest.proof, strictest.cause, alike.later),
        // A session's write of this key comes after all versions that the session had read, whenever these were written.
        replaced(source) {
          for (const proof of ofKey) {
            const cause = sessionReads.first(writerOf(proof).session, source, proof.version.from);
            if (cause !== undefined && proof.version !== source)
              return objectTo(read, proof, cause, alike.none);
          }
          return null;
        },
      };
    },
  };
}

/**
 * Why `read` is too old: `proof` showed a write whose session had made the read `cause` before. `scope` is a value of
 * `alike`.
 */
function objectTo(read: RegisterRead, proof: RegisterRead, cause: RegisterRead, scope: number): Objection {
  const { key, value } = cause.version;
  return {
    reads: [
      [proof, alike.laterOfSession],
      [cause, scope],
    ],
    why: () =>
      describeOldRead(
        read,
        proof,
        `before making it, its session had seen ${keyIs(key, value)} in ${describeOperation(cause.operation)}`,
      ),
  };
}

/**
 * For sets and lists: once a read of a session has shown an element, all elements that the session adds later come after
 * it.
 */
function demandsOf({ views }: KeyElements): readonly Demand[] {
  return [...Map.groupBy(views, ({ read }) => read.session)].flatMap(([session, sessionViews]) => {
    const byElement = new Map<string, Demand>();
    for (const { read, elements } of sessionViews.toSorted((a, b) => a.read.end - b.read.end)) {
      for (const earlier of elements) {
        entry(byElement, earlier.text, () => ({
          earlier,
          moment: read.end,
          session,
          knownBy: read,
          because: (later) =>
            `${describeOperation(read)} had shown ${earlier.text} before the same session began ${describeOperation(later.write)}`,
        }));
      }
    }
    return Array.from(byElement.values());
  });
}
