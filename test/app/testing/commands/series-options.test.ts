import { expect, test } from 'vitest';
import { startOptions, type StartValues } from '../../../../src/app/commands/clusters/up-options.ts';
import { chooseNodeCount } from '../../../../src/app/testing/commands/series-options.ts';

test.for([
  ['5s', 2],
  ['n3:5s', null],
] as const)('with --lag %s, a drill or a sweep asks for %s nodes', ([lag, count]) => {
  const defaults = Object.entries(startOptions).map(([name, option]) => [name, option.parse(undefined)]);
  const options = { ...(Object.fromEntries(defaults) as StartValues), lag: startOptions.lag.parse(lag) };
  expect(chooseNodeCount(options)).toBe(count);
});
