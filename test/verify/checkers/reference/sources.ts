import type { Subject } from '../../../../src/verify/checkers/subject.ts';
import type { Operation } from '../../../../src/verify/history/operation.ts';
import type { KeyStep } from '../../../../src/verify/history/steps.ts';
import { isList, type Value } from '../../../../src/verify/history/value.ts';

/**
 * What a claim means if values repeat: had every write written a value of its own, the reads could have shown these
 * values so that the claim holds. Tries every choice. `inRealTime`: a read shows only writes that began before its end.
 */
export function someSources(
  subject: Subject,
  inRealTime: boolean,
  holds: (unique: Subject) => boolean,
): boolean {
  const ways = listWays(subject, inRealTime);
  const steps: (readonly KeyStep[])[] = [];
  const choose = (id: number): boolean =>
    id === ways.length
      ? holds({ ...subject, steps })
      : product(ways[id]!).some((way) => {
          steps[id] = way;
          return choose(id + 1);
        });
  return choose(0);
}

/** An upper bound of the choices that `someSources` has to try. */
export function countSources(subject: Subject, inRealTime: boolean): number {
  const sourcesOf = findSources(subject, inRealTime);
  let all = 1;
  for (const operation of subject.operations) {
    subject.steps[operation.id]!.forEach((step, place) => {
      if (operation.outcome !== 'ok' || (step.kind !== 'read' && step.kind !== 'cas')) return;
      const shown = step.kind === 'cas' ? step.from : step.value;
      for (const value of isList(shown) ? shown : [shown]) {
        const { length } = sourcesOf(operation, place, step.key, value);
        all *= subject.kind === 'set' ? 2 ** length - 1 : length;
      }
    });
  }
  return all;
}

const nameOf = ({ id }: Operation, place: number): number => 1000 + 10 * id + place;

function findSources({ operations, steps, initial }: Subject, inRealTime: boolean) {
  return (read: Operation, at: number, key: string, value: Value): readonly Value[] => {
    const names: Value[] = value === initial ? [initial] : [];
    for (const write of operations) {
      steps[write.id]!.forEach((step, place) => {
        if (write.outcome === 'fail' || step.kind === 'read' || step.key !== key || step.value !== value)
          return;
        if (!inRealTime || (write === read ? place < at : write.start < read.end))
          names.push(nameOf(write, place));
      });
    }
    return names;
  };
}

/** For each step of each operation, all that it may have been. */
function listWays(subject: Subject, inRealTime: boolean): readonly (readonly (readonly KeyStep[])[])[] {
  const { kind, operations, steps } = subject;
  const sourcesOf = findSources(subject, inRealTime);
  return operations.map((operation) =>
    steps[operation.id]!.map((step, place): readonly KeyStep[] => {
      const sources = (value: Value): readonly Value[] => sourcesOf(operation, place, step.key, value);
      if (step.kind === 'cas' && operation.outcome === 'ok') {
        return sources(step.from).map((from) => ({ ...step, from, value: nameOf(operation, place) }));
      }
      if (step.kind !== 'read') return [{ ...step, value: nameOf(operation, place) }];
      if (kind !== 'set' && kind !== 'list') return sources(step.value).map((value) => ({ ...step, value }));
      const each = (step.value as readonly Value[]).map(sources);
      const values =
        kind === 'set'
          ? product(each.map((names) => subsets(names).slice(1))).map((parts) => parts.flat())
          : product(each).filter((list) => new Set(list).size === list.length);
      return values.map((value) => ({ ...step, value }));
    }),
  );
}

function product<T>(lists: readonly (readonly T[])[]): readonly (readonly T[])[] {
  let ways: T[][] = [[]];
  for (const list of lists) {
    const longer: T[][] = [];
    for (const way of ways) for (const item of list) longer.push([...way, item]);
    ways = longer;
  }
  return ways;
}

function subsets(items: readonly Value[]): readonly (readonly Value[])[] {
  return Array.from({ length: 2 ** items.length }, (_, bits) =>
    items.filter((_item, i) => (bits >> i) % 2 === 1),
  );
}
