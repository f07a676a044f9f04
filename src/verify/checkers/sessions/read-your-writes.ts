/**
 * Read your writes: a session never reads a version that is older than its own acknowledged write.
 *
 *     ann: write x=1   write x=2   read x → 1    violated
 *
 * With siblings, the read must show the session's value, or one that may have replaced it. The figures count every
 * violation, and the witness is the first.
 */
import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import { Ancestry } from '../values/ancestry.ts';
import { violated, type Checker } from '../checker.ts';
import { countCopies, findAbsentCopy } from '../values/copies.ts';
import { Deletions } from '../values/deletions.ts';
import { isCollection } from '../values/provenance.ts';
import type { Subject } from '../subject.ts';
import { entry, judgeSessions, type SessionRule } from '../walk.ts';
import { valueVersionsOf, type ValueVersion, type ValueVersions } from '../values/versions.ts';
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

/** A read of a key that its session had written before. */
interface ReadAfterWrite {
  readonly version: ValueVersion;
  readonly write: Operation;
  /** The read shows siblings that are not older than the write, but that cannot have replaced it either. */
  readonly isConcurrent: boolean;
  /** Null: the read cannot tell, because a deletion may have removed the value. */
  readonly missesWrite: boolean | null;
}

function registerRule(
  { steps }: Subject,
  versions: ValueVersions,
  deletions: Deletions,
  ancestry: Ancestry,
): SessionRule {
  /** By key: the session's write that began last, of those that have ended. */
  const latest = new Map<string, Operation>();
  const judgeReads = (operation: Operation): readonly ReadAfterWrite[] =>
    versions.shownIn(operation).flatMap((version) => {
      const write = latest.get(version.key);
      if (write === undefined) return [];
      const isOlder = deletions.isBehind(version, operation, write);
      const isConcurrent =
        isOlder === false &&
        !deletions.mayHide(version.key, write.start, operation.end) &&
        ancestry.lackedBy(version, operation)(write);
      return [{ version, write, isConcurrent, missesWrite: isConcurrent || isOlder }];
    });
  return {
    learn(operation) {
      for (const { kind, key } of steps[operation.id]!) {
        const before = latest.get(key);
        if (kind !== 'read' && (before === undefined || before.start < operation.start))
          latest.set(key, operation);
      }
    },
    expected: (operation) => judgeReads(operation).filter(({ missesWrite }) => missesWrite !== null).length,
    missed(operation) {
      const found = judgeReads(operation).find(({ missesWrite }) => missesWrite === true);
      if (found === undefined) return null;
      const { version, write, isConcurrent } = found;
      return () =>
        violated(
          null,
          [
            `${describeOperation(operation)} saw ${keyIs(version.key, version.value)}, which ${isConcurrent ? 'did not replace' : 'is older than'} ${describeOperation(write)}, the session's own write before it`,
          ],
          [write, operation, ...version.writers],
        );
    },
  };
}

/** A read of a set or list must show each element that its session has added, and in a list as many copies of it. */
function collectionRule(subject: Subject): SessionRule {
  const { steps, kind: model } = subject;
  const copyNamers = new Map<string, (element: Value) => string>();
  const addedByKey = new Map<string, Map<string, Operation>>();
  return {
    learn(operation) {
      for (const { kind, key, value } of steps[operation.id]!) {
        if (kind === 'read') continue;
        const copy = entry(copyNamers, key, () => countCopies(model))(value);
        entry(addedByKey, key, () => new Map<string, Operation>()).set(copy, operation);
      }
    },
    expected: ({ id }) => steps[id]!.filter(({ kind, key }) => kind === 'read' && addedByKey.has(key)).length,
    missed: (operation) => findAbsentCopy(subject, operation, addedByKey, 'added'),
  };
}
