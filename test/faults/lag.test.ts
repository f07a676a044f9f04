import { expect, test } from 'vitest';
import { addFault, decodeFault, formatFault } from '../../src/faults/faults.ts';
import { fitFaultToNodes } from '../../src/faults/fit-to-nodes.ts';
import { findLag } from '../../src/faults/lag.ts';
import { active, nodes, parsed } from './texts.ts';

test.for([
  ['lag n2', 'either a time'],
  ['lag n2 1s --pause', 'either a time'],
  ['lag n2 0s', 'from 1ms to 1h'],
  ['lag n2 2h', 'from 1ms to 1h'],
  ['lag client 1s', 'no node "client"'],
] as const)('%s is refused', ([text, reason]) => {
  expect(decodeFault(text, nodes)).toContain(reason);
});

test('a lag that names a node wins over that of its role, and replaces only lags of the same nodes', () => {
  const faults = active('lag n2 --pause', 'lag @followers 1s');
  expect(['n1', 'n2', 'n3'].map((id) => findLag(faults, id, id !== 'n1')?.id)).toEqual([
    undefined,
    'f1',
    'f2',
  ]);
  const replacedBy = (text: string) =>
    addFault(faults, { id: 'f3', since: 0, params: parsed(text) }).replaced.map(({ id }) => id);
  expect(['lag n2,n3 2s', 'lag @followers 2s', 'lag n3 2s'].map(replacedBy)).toEqual([['f1'], ['f2'], []]);
});

test('a lag forgets a removed node', () => {
  const fit = (text: string) => fitFaultToNodes(parsed(text), { nodes: ['n1', 'n2'], regions: [] }, null);
  expect(formatFault(fit('lag n3,n2 1s')!)).toBe('lag n2 1s');
  expect(fit('lag n3 1s')).toBeNull();
});
