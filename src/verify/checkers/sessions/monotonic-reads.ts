/**
 * Monotonic reads: the reads of a session never go back in time. There are two ways to violate that:
 *
 *     ann: write x=1   write x=2          bob: read x → 2   read x → 1                 an older version
 *     concurrent writes of 1 and 2        bob: read x → 1   read x → 2   read x → 1    a return to a replaced version
 *
 * There is a rule for registers, one for registers with siblings, and one for sets and lists. Each learns from the
 * operations of a session that have ended, and judges the next. The figures count every violation, and the witness is
 * the first.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, valuesIn } from '../../history/value.ts';
import { Ancestry } from '../values/ancestry.ts';
import { violated, type Checker, type Finding } from '../checker.ts';
import { copiesIn, findAbsentCopy } from '../values/copies.ts';
import { Deletions } from '../values/deletions.ts';
import { isCollection } from '../values/provenance.ts';
import { SessionReads } from './session-reads.ts';
import {
  alike,
  searchSources,
  ReadsByEnd,
  type RegisterRead,
  type SourceRule,
} from '../values/source-search.ts';
import type { Subject } from '../subject.ts';
import { entry, judgeSessions, type SessionRule } from '../walk.ts';
import { isOlder, valueVersionsOf, type ValueVersions, type ValueVersion } from '../values/versions.ts';
import { keyIs, describeOperation } from '../words.ts';

export const monotonicReads: Checker = {
  name: 'monotonic-reads',
  claim:
    'A session never reads an older version of a key than it has read before, that is, one whose write had ended before the write of the other began, nor a version that it has seen replaced (siblings: values that did not replace one that it has seen; sets and lists: a version without elements that it has seen).',
  source: 'Terry et al., Session Guarantees for Weakly Consistent Replicated Data, 1994',
  takes: ['register', 'cas-register', 'multi-value-register', 'set', 'list'],
  transactions: true,
  minimum: { count: 1, of: 'read of a key that its user had read before' },
  check(subject, outOfTime) {
    const versions = valueVersionsOf(subject);
    const deletions = new Deletions(subject);
    const ancestry = new Ancestry(subject, versions);
    const { seen, found } = judgeSessions(subject.operations, () =>
      ruleFor(subject, versions, deletions, ancestry),
    );

    // If a value has several writes (sources), each read has so far taken the one that suits it best. But one choice has
    // to fit all reads, which needs a search. Siblings get no search: that raises no false alarm, but it misses a
    // violation that only the choices of several reads together show.
    const hasChoice = versions.repeats && (subject.kind === 'register' || subject.kind === 'cas-register');
    let finding: Finding = { verdict: 'valid', seen };
    if (found.length > 0) finding = found[0]!();
    else if (hasChoice) finding = searchSources(subject, versions, sourceRule(), outOfTime);

    const backwards = { valid: 0, violated: Math.max(1, found.length), unknown: null }[finding.verdict];
    return { ...finding, figures: { rereads: seen, backwards } };
  },
};

function ruleFor(
  subject: Subject,
  versions: ValueVersions,
  deletions: Deletions,
  ancestry: Ancestry,
): SessionRule {
  if (isCollection(subject.kind)) return collectionRule(subject);
  return subject.kind === 'multi-value-register'
    ? siblingsRule(subject, versions, deletions, ancestry)
    : registerRule(versions);
}

interface Read {
  readonly operation: Operation;
  readonly version: ValueVersion;
}

/** The reads of one key in a session. */
interface KeyReads {
  /** The read whose version began last. */
  newest: Read;
  /** By value: the read of it that ended first. */
  readonly first: Map<string, Read>;
  /** The read that began last. `other`: the last read that saw another value. */
  last: Read;
  other: Read | null;
}

function registerRule(versions: ValueVersions): SessionRule {
  const byKey = new Map<string, KeyReads>();
  const readsOf = (operation: Operation): readonly Read[] =>
    versions.shownIn(operation).map((version) => ({ operation, version }));
  return {
    learn(operation) {
      for (const read of readsOf(operation)) recordRead(byKey, read);
    },
    expected: (operation) => readsOf(operation).filter(({ version }) => byKey.has(version.key)).length,
    missed(operation) {
      for (const read of readsOf(operation)) {
        const before = byKey.get(read.version.key);
        if (before === undefined) continue;
        const { newest } = before;
        if (isOlder(read.version, newest.version)) return () => describeOlderRead(newest, read);

        // Has the session seen this value, then another, and now this value again, although it was written only once?
        const first = before.first.get(formatValue(read.version.value));
        const replaced = isSame(before.last, read) ? before.other : before.last;
        if (first === undefined || replaced === null || read.version.count !== 1) continue;
        // A return to a newer version is no second violation: the step back before it was reported.
        if (isOlder(replaced.version, read.version)) continue;
        if (first.operation.end < replaced.operation.start)
          return () => describeReturn(first, replaced, read);
      }
      return null;
    },
  };
}

/** The rule for registers again, for the search that chooses one write (source) for each read. */
function sourceRule(): SourceRule {
  const sessionReads = new SessionReads();
  /** By session and key. `last`: the read that began last, and the last one of another source. */
  const recent = new Map<string, ReadsByEnd<RegisterRead & { readonly last: readonly RegisterRead[] }>>();
  const recentOf = ({ operation, version }: Read) =>
    entry(recent, JSON.stringify([operation.session, version.key]), () => new ReadsByEnd());
  return {
    learn(read, trail) {
      sessionReads.learn(read, trail);
      const timeline = recentOf(read);
      const byStart = [read, ...(timeline.before(Infinity)?.last ?? [])].toSorted(
        (a, b) => b.operation.start - a.operation.start,
      );
      const last = byStart.filter(({ version }, i) => i === 0 || version !== byStart[0]!.version).slice(0, 2);
      timeline.add({ ...read, last }, trail);
    },
    limitsOf(read) {
      const { session, start } = read.operation;
      const newest = sessionReads.newest(session, read.version.key, start);
      if (newest === undefined) return null;
      const { last } = recentOf(read).before(start)!;
      return {
        floor: newest.version.from,
        tooOld: () => ({ reads: [[newest, alike.later]], why: () => [explainOlderRead(newest, read)] }),
        replaced(source) {
          const other = last.find(({ version }) => version !== source);
          if (other === undefined || source.count === 0) return null;
          const first = sessionReads.first(session, source, other.operation.start);
          if (first === undefined) return null;
          return {
            reads: [
              [first, alike.none],
              [other, isSame(other, read) ? alike.none : alike.later],
            ],
            why: () => [`${explainReturn(first, other, read)}, from the same write`],
          };
        },
      };
    },
  };
}

/** Whether two reads show the same value. */
function isSame(a: Read, b: Read): boolean {
  return formatValue(a.version.value) === formatValue(b.version.value);
}

/** Records a read. Called in the order in which reads end. */
function recordRead(byKey: Map<string, KeyReads>, read: Read): void {
  const { key, value, from } = read.version;
  const reads = entry(byKey, key, (): KeyReads => ({
    newest: read,
    first: new Map(),
    last: read,
    other: null,
  }));
  if (from > reads.newest.version.from) reads.newest = read;
  entry(reads.first, formatValue(value), () => read);

  const isLast = read.operation.start >= reads.last.operation.start;
  if (!isSame(read, reads.last)) {
    if (isLast) reads.other = reads.last;
    else if (reads.other === null || reads.other.operation.start < read.operation.start) reads.other = read;
  }
  if (isLast) reads.last = read;
}

function explainOlderRead(before: Read, read: Read): string {
  const { key, value } = read.version;
  return `${describeOperation(read.operation)} saw ${keyIs(key, value)}, which is older than what ${describeOperation(before.operation)} of the same session had seen before`;
}

function describeOlderRead(before: Read, read: Read): Finding {
  return violated(
    null,
    [explainOlderRead(before, read)],
    [before.operation, read.operation, ...before.version.writers, ...read.version.writers],
  );
}

function describeMissingSibling(before: Read, read: Read): Finding {
  const { key, value } = read.version;
  return violated(
    null,
    [
      `${describeOperation(read.operation)} saw ${keyIs(key, value)}, which did not replace ${keyIs(key, before.version.value)}, and ${describeOperation(before.operation)} of the same session had seen that before`,
    ],
    [before.operation, read.operation, ...before.version.writers, ...read.version.writers],
  );
}

function explainReturn(first: Read, replaced: Read, read: Read): string {
  const { key, value } = read.version;
  return `the session saw ${keyIs(key, value)} (${describeOperation(first.operation)}), then another value (${describeOperation(replaced.operation)}), then ${keyIs(key, value)} again (${describeOperation(read.operation)})`;
}

function describeReturn(first: Read, replaced: Read, read: Read): Finding {
  return violated(
    null,
    [`${explainReturn(first, replaced, read)}, and it was written once`],
    [
      first.operation,
      replaced.operation,
      read.operation,
      ...read.version.writers,
      ...replaced.version.writers,
    ],
  );
}

/** The values of one multi-value register in a session. */
interface SiblingReads {
  /** The read whose newest value began last. */
  newest: Read;
  /** Values that no later read has missed yet: the read that showed them and ended first. */
  readonly shown: Map<string, Read>;
  /** The other values: also the first read that missed them. */
  readonly replaced: Map<string, { readonly first: Read; readonly missing: Read }>;
}

/** A value that a read shows and a later read does not show was replaced, and must not return. */
function siblingsRule(
  { steps }: Subject,
  versions: ValueVersions,
  deletions: Deletions,
  ancestry: Ancestry,
): SessionRule {
  const byKey = new Map<string, SiblingReads>();
  const readsOf = (operation: Operation): readonly Read[] =>
    steps[operation.id]!.flatMap(({ kind, key, value }) =>
      kind === 'read' ? [{ operation, version: versions.of(key, value, operation) }] : [],
    );
  const mayBeDeleted = ({ operation }: Read, { key, from }: ValueVersion): boolean =>
    deletions.mayHide(key, from, operation.end);
  const isBehind = (read: Read, version: ValueVersion): boolean =>
    isOlder(read.version, version) && !mayBeDeleted(read, version);
  /** The values that the session was shown, and that this read neither shows nor can have seen replaced. */
  const findMissing = (read: Read, { shown }: SiblingReads): readonly Read[] => {
    const lacks = ancestry.lackedBy(read.version, read.operation);
    return [...shown.values()].filter(
      ({ version }) => version.from >= 0 && version.writers.every(lacks) && !mayBeDeleted(read, version),
    );
  };
  /** One read for each sibling. */
  const splitSiblings = ({ operation, version: { key, value } }: Read): readonly Read[] =>
    valuesIn(value).map((sibling) => ({ operation, version: versions.of(key, sibling, operation) }));
  return {
    learn(operation) {
      for (const read of readsOf(operation)) {
        const { key, from } = read.version;
        const before = entry(byKey, key, (): SiblingReads => ({
          newest: read,
          shown: new Map(),
          replaced: new Map(),
        }));
        if (from > before.newest.version.from) before.newest = read;

        const shownNow = new Map(
          splitSiblings(read).map((sibling) => [formatValue(sibling.version.value), sibling]),
        );
        const missing = new Set(findMissing(read, before));
        for (const [text, first] of before.shown) {
          // After a step back to older values, which is reported, the newer ones may return.
          if (shownNow.has(text) || missing.has(first) || first.operation.end > operation.start) continue;
          before.shown.delete(text);
          before.replaced.set(text, { first, missing: read });
        }
        for (const [text, sibling] of shownNow)
          if (!before.replaced.has(text)) entry(before.shown, text, () => sibling);
      }
    },
    expected: (operation) =>
      readsOf(operation).filter((read) => {
        const before = byKey.get(read.version.key);
        if (before === undefined) return false;
        return before.replaced.size > 0 || !mayBeDeleted(read, before.newest.version);
      }).length,
    missed(operation) {
      for (const read of readsOf(operation)) {
        const before = byKey.get(read.version.key);
        if (before === undefined) continue;
        const { newest } = before;
        if (isBehind(read, newest.version)) return () => describeOlderRead(newest, read);

        const [missing] = findMissing(read, before);
        if (missing !== undefined) return () => describeMissingSibling(missing, read);
        for (const sibling of splitSiblings(read)) {
          const gone = before.replaced.get(formatValue(sibling.version.value));
          if (gone !== undefined && sibling.version.count === 1)
            return () => describeReturn(gone.first, gone.missing, sibling);
        }
      }
      return null;
    },
  };
}

/** A read of a set or list must show each element that its session has seen before. */
function collectionRule(subject: Subject): SessionRule {
  const { steps, kind: model } = subject;
  const shownByKey = new Map<string, Map<string, Operation>>();
  return {
    learn(operation) {
      for (const { kind, key, value } of steps[operation.id]!) {
        if (kind !== 'read') continue;
        const shown = entry(shownByKey, key, () => new Map<string, Operation>());
        for (const element of copiesIn(value, model)) entry(shown, element, () => operation);
      }
    },
    expected: ({ id }) => steps[id]!.filter(({ kind, key }) => kind === 'read' && shownByKey.has(key)).length,
    missed: (operation) => findAbsentCopy(subject, operation, shownByKey, 'shown'),
  };
}
