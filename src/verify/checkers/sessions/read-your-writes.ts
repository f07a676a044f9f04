import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import { Ancestry } from '../values/ancestry.ts';
import { violated, type Checker } from '../checker.ts';
import { countCopies, findAbsentCopy } from '../values/copies.ts';
import { Deletions } from '../values/deletions.ts';
import { isCollection } from '../values/provenance.ts';
import type { Subject } from '../subject.ts';
import { entry, judgeSessions, type SessionRule } from '../walk.ts';
import { valueVersionsOf, type ValueVersions } from '../values/versions.ts';
import { keyIs, describeOperation } from '../words.ts';

export const readYourWrites: Checker = {
  name: 'read-your-writes',
  claim:
    'After an acknowledged write, the session that made it never reads an older version of this key (siblings: values that did not replace its own; sets and lists: a version without the element that it added).',
  source: 'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994',
  takes: ['register', 'cas-register', 'multi-value-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: 'read of a key that its user had written' },
  check(subject) {
    const versions = valueVersionsOf(subject);
    const deletions = new Deletions(subject);
    const ancestry = new Ancestry(subject, versions);
    const { seen, found } = judgeSessions(subject.operations, () =>
      isCollection(subject.kind)
        ? collectionRule(subject)
        : registerRule(subject, versions, deletions, ancestry),
    );
    return {
      ...(found[0]?.() ?? { verdict: 'valid', seen }),
      figures: { readsOfOwn: seen, missing: found.length },
    };
  },
};

function registerRule(
  { steps }: Subject,
  versions: ValueVersions,
  deletions: Deletions,
  ancestry: Ancestry,
): SessionRule {
  /** By key: the write that began last, of those that have ended. */
  const latest = new Map<string, Operation>();
  /** Its reads of keys that the session had written before. `isBehind`: null if such a read cannot tell. */
  const readsOfOwn = (operation: Operation) =>
    versions.shownIn(operation).flatMap((version) => {
      const own = latest.get(version.key);
      if (own === undefined) return [];
      const isOld = deletions.isBehind(version, operation, own);
      const isBeside =
        isOld === false &&
        !deletions.mayHide(version.key, own.start, operation.end) &&
        ancestry.lackedBy(version, operation)(own);
      return [{ version, own, isBeside, isBehind: isBeside || isOld }];
    });
  return {
    learn(operation) {
      for (const { kind, key } of steps[operation.id]!) {
        const before = latest.get(key);
        if (kind !== 'read' && (before === undefined || before.start < operation.start))
          latest.set(key, operation);
      }
    },
    expected: (operation) => readsOfOwn(operation).filter(({ isBehind }) => isBehind !== null).length,
    missed(operation) {
      const found = readsOfOwn(operation).find(({ isBehind }) => isBehind === true);
      if (found === undefined) return null;
      const { version, own, isBeside } = found;
      return () =>
        violated(
          null,
          [
            `${describeOperation(operation)} saw ${keyIs(version.key, version.value)}, which ${isBeside ? 'did not replace' : 'is older than'} ${describeOperation(own)}, the session's own write before it`,
          ],
          [own, operation, ...version.writers],
        );
    },
  };
}

function collectionRule(subject: Subject): SessionRule {
  const { steps, kind: model } = subject;
  const copies = new Map<string, (element: Value) => string>();
  const own = new Map<string, Map<string, Operation>>();
  return {
    learn(operation) {
      for (const { kind, key, value } of steps[operation.id]!) {
        if (kind === 'read') continue;
        const copy = entry(copies, key, () => countCopies(model))(value);
        entry(own, key, () => new Map<string, Operation>()).set(copy, operation);
      }
    },
    expected: ({ id }) => steps[id]!.filter(({ kind, key }) => kind === 'read' && own.has(key)).length,
    missed: (operation) => findAbsentCopy(subject, operation, own, 'added'),
  };
}
