import { expect, test } from 'vitest';
import { readTasks } from '../../../../.config/build-playground.ts';
import { root } from '../../../support/root.ts';
import { isSolved, judgeOrders } from './orders.ts';

const tasks = readTasks(root);

// test/e2e/playground-real.test.ts holds the same verdicts against real clusters.
test('of all 54 orders of the three tasks, only these reach the goal', async () => {
  const orders = (await Promise.all(tasks.map(judgeOrders))).flat();
  expect(orders).toHaveLength(54);
  expect(orders.filter((one) => one.isSolved).map(({ lines }) => lines.join('; '))).toMatchInlineSnapshot(`
    [
      "isolate n1; put order lamp; failover",
      "isolate n2; put drink milk --at n1; put drink tea --at n2; heal",
      "kill n3; put color dark; start n3; get color --r 3",
    ]
  `);
});

test('a lost write does not count if the new leader has its value from an earlier write', async () => {
  expect(await isSolved(tasks[0]!, ['put order lamp', 'isolate n1', 'put order lamp', 'failover'])).toBe(
    false,
  );
});
