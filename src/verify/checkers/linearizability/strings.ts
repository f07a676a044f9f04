/**
 * Checks without a search whether one string is linearizable, if clients put, append and read, all written texts differ,
 * and each read can be split into them. A read then shows the last put before it, and all appends since:
 *
 *     put a   append b   read → ab   put c   read → c    two *growths*: the lists [a b] and [c]
 *
 * The key is linearizable if and only if each of these lists is, and real time allows them one after the other. An
 * append that no read shows was the last one of some list, so it comes between two lists.
 */
import type { Operation } from '../../history/operation.ts';
import { printValue, type Value } from '../../history/value.ts';
import { listContradiction } from './appended.ts';
import type { Witness } from '../checker.ts';
import { Pieces, stringIn } from '../values/pieces.ts';
import type { TakenStep } from '../subject.ts';
import { entry } from '../walk.ts';
import { describeOperation, ofKey } from '../words.ts';
import { findOverlap, type ValueOperations } from './zones.ts';

/** A string from one put (null: from the beginning) to the next one, as a list of the texts that it was made of. */
interface Growth {
  readonly put: TakenStep | null;
  readonly taken: TakenStep[];
}

/** Returns the contradiction, or null if the string is linearizable. Undefined: only a search can tell. */
export function stringContradiction(taken: readonly TakenStep[], initial: Value): Witness | null | undefined {
  const writes = taken.filter(({ step }) => step.kind !== 'read');
  const byText = new Map(writes.map((write) => [stringIn(write.step.value), write]));
  const pieces = Pieces.of(byText.keys());
  if (pieces === null || byText.size < writes.length || (initial ?? '') !== '') return undefined;

  // Assign each read to a growth, and each write to the growth in which a read shows it.
  const growths = new Map<string | null, Growth>([[null, { put: null, taken: [] }]]);
  const seenIn = new Map<TakenStep, { readonly growth: Growth; readonly read: Operation }>();
  for (const read of taken) {
    if (read.step.kind !== 'read') continue;
    const shown = pieces.split(stringIn(read.step.value));
    const first = byText.get(shown[0] ?? '');
    const put = first?.step.kind === 'write' ? first : null;
    const growth = entry(growths, put === null ? null : shown[0]!, () => ({ put, taken: [] }));
    growth.taken.push({ ...read, step: { ...read.step, value: shown } });
    for (const [i, text] of shown.entries()) {
      const write = byText.get(text);
      if (write === undefined) return describeUnknownText(read.operation, text);
      if (i > 0 && write.step.kind === 'write') return describeKeptText(read.operation, write.operation);
      const before = seenIn.get(write);
      if (before === undefined) seenIn.set(write, { growth, read: read.operation });
      else if (before.growth !== growth)
        return describeSharedText(before.read, read.operation, write.operation);
    }
  }

  // Within its growth, a write counts as an append. An acknowledged write that no read shows stands alone.
  const { key } = taken[0]!.step;
  const alone: ValueOperations[] = [];
  for (const write of writes) {
    const seen = seenIn.get(write);
    const was = (): string => `what ${describeOperation(write.operation)} wrote was there`;
    if (seen !== undefined) seen.growth.taken.push({ ...write, step: { ...write.step, kind: 'append' } });
    else if (write.operation.outcome === 'ok') {
      alone.push({ was, initial: false, operations: [write.operation] });
    }
  }

  for (const growth of growths.values()) {
    const found = growth.taken.length === 0 ? null : listContradiction(growth.taken);
    if (found !== null) return found;
  }
  return findOverlap([...alone, ...[...growths.values()].map((growth) => operationsOf(growth, key))]);
}

function operationsOf({ put, taken }: Growth, key: string): ValueOperations {
  const others = taken.flatMap(({ operation }) => (operation === put?.operation ? [] : [operation]));
  return {
    was: () =>
      put === null
        ? `the string${ofKey(key)} that was empty at first was there`
        : `the string${ofKey(key)} that began with ${printValue(put.step.value)} was there`,
    initial: put === null,
    operations: put === null ? others : [put.operation, ...others],
  };
}

function describeUnknownText(read: Operation, text: string): Witness {
  const shown = text.length > 40 ? `${text.slice(0, 40)}…` : text;
  return {
    anomaly: 'value from nowhere',
    why: [`${describeOperation(read)} shows ${JSON.stringify(shown)}, which no successful operation wrote`],
    operations: [read],
  };
}

function describeKeptText(read: Operation, put: Operation): Witness {
  return {
    anomaly: null,
    why: [
      `${describeOperation(read)} shows text before the text of ${describeOperation(put)}, but a put replaces the whole value`,
    ],
    operations: [put, read],
  };
}

function describeSharedText(a: Operation, b: Operation, write: Operation): Witness {
  return {
    anomaly: 'duplicate element',
    why: [
      `${describeOperation(a)} and ${describeOperation(b)} show what ${describeOperation(write)} appended after two different puts`,
    ],
    operations: [write, a, b],
  };
}
