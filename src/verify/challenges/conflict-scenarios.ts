/**
 * Scripted tests of a user's multi-leader node: after conflicting writes, all nodes must agree on one value.
 * `host.write(1, key, [1])` lets client 1 write a new value at n1. A `Symptom` has the verdict for a failure, and the
 * numbers of the hints to show.
 */
import { planRead, planWrite } from '../workloads/messages/keys.ts';
import { holdMessages } from './nemesis.ts';
import type { Scenario, Symptom } from './scenario.ts';

const arrivalOrder: Symptom = {
  promise: 'convergence',
  broken: 'Two nodes wrote one key concurrently, and never agreed on it',
  hints: { 'many-leaders': [1, 2] },
};

const tie: Symptom = {
  promise: 'convergence',
  broken: 'Two nodes each made their first write to one key, and never agreed on it',
  hints: { 'many-leaders': [3] },
};

/**
 * n0 and n1 write two keys while no message passes. n0 writes the first key twice and n1 once, so a counter of versions
 * picks a winner. Each writes the second key once, so that key also needs a tie-break.
 */
export const conflictingWrites: Scenario = {
  summary: 'two nodes write the same keys before they hear from each other',
  async run(host) {
    const unequalCounts = host.createKey();
    const equalCounts = host.createKey();
    await host.withFault(holdMessages(host.nodes.join(), host.nodes.join()), async () => {
      await host.write(0, equalCounts, [0]);
      await host.write(1, equalCounts, [1]);
      for (const node of [0, 1, 0]) await host.write(node, unequalCounts, [node]);
    });
    await host.requireAgreement({ [unequalCounts]: arrivalOrder, [equalCounts]: tie });
  },
};

const notReplaced: Symptom = {
  promise: 'overwrites',
  broken: 'A write did not replace the value that its node had',
  hints: { 'many-leaders': [2] },
};

/**
 * All other writes have rising values, so a node could pass by using the value as its version. This write has a lower
 * one.
 */
export const lowerValue: Scenario = {
  summary: 'a node replaces the third write of another node with a lower value',
  async run(host) {
    const key = host.createKey();
    const lower = host.nextValue();
    for (let i = 0; i < 3; i += 1) await host.write(0, key);
    await host.requireAgreement({ [key]: { ...notReplaced, promise: 'convergence' } });

    const before = await host.read(1, key, [1]);
    const write = await host.request(1, planWrite(key, lower, 1));
    if (write.outcome !== 'ok') return;
    await host.requireAgreement({ [key]: { ...notReplaced, promise: 'convergence' } });
    const after = await host.request(1, planRead(key, 1));
    if (after.output === before.output) host.requireFresh(notReplaced, write, after, [before]);
  },
};
