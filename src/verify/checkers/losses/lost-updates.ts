/**
 * Lost updates: two operations read the same version of a key and both change it, so one change overwrites the other.
 *
 *     write x=0   cas x 0=>1   cas x 0=>2    violated: both found 0, which was written only once
 *
 * A counter has lost an update if a read shows less than the sum of the additions that were acknowledged before it.
 */
import type { Operation } from '../../history/operation.ts';
import type { KeyStep } from '../../history/steps.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { nameAlike, violated, type Checker, type Finding } from '../checker.ts';
import { findUnwrittenRead } from '../values/provenance.ts';
import { sumContradiction } from '../linearizability/sums.ts';
import { byKey, elementsOf, type Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import { shownBy, valueVersionsOf } from '../values/versions.ts';
import { keyIs, describeOperation, listed, ofKey } from '../words.ts';

export const lostUpdates: Checker = {
  name: 'lost-updates',
  claim:
    'No two operations read the same version of a key and then both change it (counters: no read is below the sum that was acknowledged before it, or above the sum that was attempted).',
  source: 'Berenson et al., A Critique of ANSI SQL Isolation Levels, 1995 (P4); Jepsen’s counter checker',
  takes: ['register', 'cas-register', 'counter', 'list'],
  transactions: true,
  isSmall: true,
  minimum: { count: 1, of: 'update such as cas, or read of a counter' },
  check(subject) {
    return subject.kind === 'counter'
      ? checkCounters(subject)
      : (findUnwrittenRead(subject) ?? checkUpdates(subject));
  },
};

/**
 * Each write of a value (a *source* of it) can be the base of only one update. So if more updates have found a value
 * than it has sources, one of them is lost. A list only grows, so equal lists are the same version.
 */
function checkUpdates(subject: Subject): Finding {
  const versions = valueVersionsOf(subject);
  const isList = subject.kind === 'list';
  const updaters = new Map<string, Map<string, Operation[]>>();
  let seen = 0;
  const done = subject.operations.filter(({ outcome }) => outcome === 'ok');
  for (const operation of done.toSorted((a, b) => a.end - b.end)) {
    for (const step of findUpdated(subject.steps[operation.id]!)) {
      seen += 1;
      const { key } = step;
      const value: Value = isList ? elementsOf(step.value) : shownBy(step)!;
      const byValue = entry(updaters, key, () => new Map<string, Operation[]>());
      const updates = entry(byValue, formatValue(value), () => []);
      updates.push(operation);
      if (updates.length === 1) continue;
      if (isList)
        return describeLoss(updates, `the list${ofKey(key)} with ${elementsOf(value).length} elements`, []);

      // An update such as `cas 0=>0` is a source too. But neither this update nor those that had ended before it can
      // have read its write, so they need enough other sources.
      const endedCount = countBefore(updates.length, (i) => updates[i]!.end > operation.start);
      const withoutOwnWrite = versions.of(key, value, operation, step);
      if (endedCount >= withoutOwnWrite.count)
        return describeLoss(
          [...updates.slice(0, endedCount), operation],
          keyIs(key, value),
          withoutOwnWrite.writers,
        );

      const withOwnWrite = versions.of(key, value, operation);
      if (updates.length > withOwnWrite.count)
        return describeLoss(updates, keyIs(key, value), withOwnWrite.writers);
    }
  }
  return { verdict: 'valid', seen };
}

/** For each key that an operation first read and then changed, the step that read it. */
function findUpdated(steps: readonly KeyStep[]): readonly KeyStep[] {
  return [...Map.groupBy(steps, ({ key }) => key).values()].flatMap((keySteps) =>
    shownBy(keySteps[0]!) !== undefined && keySteps.some(({ kind }) => kind !== 'read') ? [keySteps[0]!] : [],
  );
}

function describeLoss(updates: readonly Operation[], found: string, writers: readonly Operation[]): Finding {
  const inOrder = updates.toSorted((a, b) => a.start - b.start);
  const why =
    updates.length === 2
      ? `${inOrder.map(describeOperation).join(' and ')} both found ${found}, and both changed it`
      : `${updates.length} operations found ${found} and changed it, and fewer versions had this value by then: ${listed(inOrder)}`;
  return violated('lost update', [why], [...updates, ...nameAlike(writers)]);
}

function checkCounters(subject: Subject): Finding {
  let seen = 0;
  for (const [key, counterSteps] of byKey(subject)) {
    const { found, compared } = sumContradiction(key, counterSteps, subject.initial);
    if (found !== null) return violated(found.anomaly, found.why, found.operations);
    seen += compared;
  }
  return { verdict: 'valid', seen };
}
