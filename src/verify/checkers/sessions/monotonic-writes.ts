/**
 * Monotonic writes: each node applies the writes of a session in the order in which the session made them.
 *
 *     ann: write x=1   write y=1
 *     at node n2:                  read y → 1   read x → nil    violated: n2 has ann's second write without her first
 */
import { writesInOrder } from './at-nodes.ts';
import type { Checker } from '../checker.ts';
import { checkInCollections, type Demand, type KeyElements } from './in-collections.ts';
import { isCollection } from '../values/provenance.ts';
import { searchSources } from '../values/source-search.ts';
import { valueVersionsOf } from '../values/versions.ts';
import { describeOperation } from '../words.ts';

export const monotonicWrites: Checker = {
  name: 'monotonic-writes',
  claim:
    'After a node has shown a write of a session, it never shows data that are older than this write or than the earlier acknowledged writes of the session, for any key (sets and lists: it shows all elements that the session had added before, and a list in this order).',
  source: 'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994',
  takes: ['register', 'cas-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: "read at a node that has shown a user's second write" },
  check(subject, outOfTime) {
    if (isCollection(subject.kind)) return checkInCollections(subject, demandsOf, outOfTime);
    const rule = writesInOrder(
      subject,
      ({ session }) => session,
      (earlier) => `the same session had made ${describeOperation(earlier)} before`,
    );
    return searchSources(subject, valueVersionsOf(subject), rule, outOfTime);
  },
};

/** For sets and lists: a read that shows an element must show each element that the same session had added before. */
function demandsOf({ elements }: KeyElements): readonly Demand[] {
  return elements
    .filter(({ write }) => write.outcome === 'ok')
    .map((earlier) => ({
      earlier,
      moment: earlier.write.end,
      session: earlier.write.session,
      knownBy: null,
      because: (later) =>
        `${describeOperation(earlier.write)} had ended before the same session began ${describeOperation(later.write)}`,
    }));
}
