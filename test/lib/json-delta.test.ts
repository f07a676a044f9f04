import { expect, test } from 'vitest';
import { applyDelta, findDelta, type JsonDelta } from '../../src/lib/json-delta.ts';
import { fc } from '../support/property.ts';

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, 0, 1, 'a', true),
    fc.array(tie('value'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('a', '0'), tie('value'), { noNullPrototype: true }),
  ),
}));

test('a delta that went through JSON leads from any value to any other', async () => {
  await fc.assert(
    fc.property(value, value, (before, after) => {
      const delta = JSON.parse(JSON.stringify(findDelta(before, after))) as JsonDelta | null;
      expect(delta === null ? before : applyDelta(before, delta)).toEqual(after);
    }),
  );
});

test('a delta names only the changed parts, and the result shares the others', () => {
  const before = { nodes: [{ lag: 1 }, { lag: 2 }] };
  const delta = findDelta(before, { nodes: [{ lag: 1 }, { lag: 3 }] })!;
  expect(delta).toEqual({ nodes: { 1: { lag: [3] } } });
  expect((applyDelta(before, delta) as typeof before).nodes[0]).toBe(before.nodes[0]);
});
