/**
 * Consistent prefix: a node may lag, but it never shows a write without the writes that were acknowledged before it
 * began.
 *
 *     ann: write question=1
 *     bob:                    write answer=1
 *     at node n2:                              read answer → 1   read question → nil    violated
 */
import { writesInOrder } from './at-nodes.ts';
import type { Checker } from '../checker.ts';
import { checkInCollections, type Demand, type KeyElements } from './in-collections.ts';
import { isCollection } from '../values/provenance.ts';
import { searchSources } from '../values/source-search.ts';
import { valueVersionsOf } from '../values/versions.ts';
import { describeOperation } from '../words.ts';

export const consistentPrefix: Checker = {
  name: 'consistent-prefix',
  claim:
    'After a node has shown a write, it never shows older data: for every key, it has at least the writes that were acknowledged before that write began (sets and lists: it shows all elements that were acknowledged by then, and a list in this order).',
  source: 'Terry, Replicated Data Consistency Explained Through Baseball, CACM 2013; Jepsen’s causal-reverse',
  takes: ['register', 'cas-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: 'read at a node that has shown a second write' },
  check(subject, outOfTime) {
    if (isCollection(subject.kind)) return checkInCollections(subject, demandsOf, outOfTime);
    // All writes are in one order, whichever session has made them.
    const groupOf = (): null => null;
    const rule = writesInOrder(
      subject,
      groupOf,
      (earlier) => `${describeOperation(earlier)} had been acknowledged before it began`,
    );
    return searchSources(subject, valueVersionsOf(subject), rule, outOfTime);
  },
};

/**
 * For sets and lists: a read that shows an element must show each element that was acknowledged before the write of that
 * one began.
 */
function demandsOf({ elements }: KeyElements): readonly Demand[] {
  return elements
    .filter(({ write }) => write.outcome === 'ok')
    .map((earlier) => ({
      earlier,
      moment: earlier.write.end,
      session: null,
      knownBy: null,
      because: (later) =>
        `${describeOperation(earlier.write)} had been acknowledged before ${describeOperation(later.write)} began`,
    }));
}
