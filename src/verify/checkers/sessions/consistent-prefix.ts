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
    const rule = writesInOrder(
      subject,
      () => null,
      (earlier) => `${describeOperation(earlier)} had been acknowledged before it began`,
    );
    return searchSources(subject, valueVersionsOf(subject), rule, outOfTime);
  },
};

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
