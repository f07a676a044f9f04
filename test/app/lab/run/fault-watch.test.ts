import { expect, test } from 'vitest';
import { FaultWatch, findDetour } from '../../../../src/app/lab/run/fault-watch.ts';

test('a write that went to a stand-in counts for the faults between its node and the home, and for no other', () => {
  const watch = new FaultWatch();
  const line = { line: 1, text: 'cut', words: ['cut'], negated: false, comment: null };
  for (const id of ['f1', 'f2', 'f3']) watch.recordCommand(line, { id, text: 'cut', changed: true });
  const detour = findDetour({ node: 'n1', standIns: [{ node: 'n4', home: 'n2' }] })!;
  watch.recordDetour(detour, [
    { from: 'n1', to: 'n2', faults: ['f1'] },
    { from: 'n2', to: 'n1', faults: ['f2'] },
    { from: 'n1', to: 'n5', faults: ['f3'] },
  ]);
  expect(watch.missed().map(({ id }) => id)).toEqual(['f3']);
  expect(findDetour({ node: 'n1', standIns: [] })).toBeNull();
});
