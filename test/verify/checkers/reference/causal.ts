import type { Subject } from '../../../../src/verify/checkers/subject.ts';
import type { Operation } from '../../../../src/verify/history/operation.ts';
import { formatValue, type Value } from '../../../../src/verify/history/value.ts';

/**
 * Causal consistency as it is defined (Bouajjani et al. 2017, definition 1): for each read there is an order of all that
 * came causally before it which explains it. `causal-convergence`: one order of all writes explains every read, each by those
 * writes in it that came before. `causal-memory`: the order for a read also explains the earlier reads of its session.
 * Operations have one step each, and values are unique.
 */
export function isCausal(
  subject: Subject,
  claim: 'causal' | 'causal-convergence' | 'causal-memory',
): boolean {
  const { kind, steps, initial } = subject;
  const isCollection = kind === 'set' || kind === 'list';
  const all = subject.operations.filter(({ id, outcome }) => outcome !== 'fail' && steps[id]!.length > 0);
  const step = ({ id }: Operation) => steps[id]![0]!;
  const isRead = (one: Operation): boolean => step(one).kind === 'read';
  const texts = (read: Operation): readonly string[] => shownIn(step(read).value, isCollection, initial);
  const wroteWhatIsIn = (write: Operation, read: Operation): boolean =>
    !isRead(write) &&
    isRead(read) &&
    step(write).key === step(read).key &&
    texts(read).includes(formatValue(step(write).value));
  const reads = all.filter(isRead);
  const seen = all.filter(
    (one) => isRead(one) || one.outcome === 'ok' || reads.some((read) => wroteWhatIsIn(one, read)),
  );
  const before = closed(
    seen,
    (a, b) => (a.session === b.session && a.start < b.start && a.outcome !== 'info') || wroteWhatIsIn(a, b),
  );
  if (seen.some((one) => before(one, one))) return false;
  const writes = seen.filter((one) => !isRead(one));
  const explains = (order: readonly Operation[], read: Operation): boolean => {
    const past = order.filter((write) => before(write, read) && step(write).key === step(read).key);
    const values = past.map((write) => formatValue(step(write).value));
    const shown = texts(read);
    if (kind === 'set') return values.toSorted().join(' ') === shown.toSorted().join(' ');
    return values.slice(isCollection ? 0 : -1).join(' ') === shown.join(' ');
  };
  if (claim === 'causal-memory') {
    return [...Map.groupBy(reads, ({ session }) => session).values()].every((own) => {
      const past = writes.filter((write) => before(write, own.at(-1)!));
      return someOrder([...past, ...own], before, (order) =>
        own.every((read) => {
          const last = order
            .slice(0, order.indexOf(read))
            .findLast((one) => !isRead(one) && step(one).key === step(read).key);
          return step(read).value === (last === undefined ? initial : step(last).value);
        }),
      );
    });
  }
  if (claim === 'causal-convergence')
    return someOrder(writes, before, (order) => reads.every((read) => explains(order, read)));
  return reads.every((read) => {
    const past = writes.filter((write) => before(write, read) && step(write).key === step(read).key);
    return someOrder(past, before, (order) => explains(order, read));
  });
}

function shownIn(value: Value, isCollection: boolean, initial: Value): readonly string[] {
  if (isCollection) return ((value ?? []) as readonly Value[]).map(formatValue);
  return formatValue(value) === formatValue(initial) ? [] : [formatValue(value)];
}

type Before = (a: Operation, b: Operation) => boolean;

function someOrder(
  left: readonly Operation[],
  before: Before,
  fits: (order: readonly Operation[]) => boolean,
  order: readonly Operation[] = [],
): boolean {
  if (left.length === 0) return fits(order);
  return left.some((next) => {
    if (left.some((other) => before(other, next))) return false;
    return someOrder(
      left.filter((other) => other !== next),
      before,
      fits,
      [...order, next],
    );
  });
}

function closed(all: readonly Operation[], edge: Before): Before {
  const reach = new Map(all.map((a) => [a, new Set(all.filter((b) => edge(a, b)))]));
  for (const middle of all) {
    for (const a of all) {
      if (!reach.get(a)!.has(middle)) continue;
      for (const b of reach.get(middle)!) reach.get(a)!.add(b);
    }
  }
  return (a, b) => reach.get(a)!.has(b);
}
