/** The scenarios about conflicts between several leaders. */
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

/** Any versions settle the key that one node writes twice. Only a tie-break settles the key that each writes once. */
export const conflictingWrites: Scenario = {
  summary: 'two nodes write the same keys before they hear from each other',
  async run(host) {
    const unequal = host.createKey();
    const equal = host.createKey();
    await host.withFault(holdMessages(host.nodes.join(), host.nodes.join()), async () => {
      await host.write(0, equal, [0]);
      await host.write(1, equal, [1]);
      for (const node of [0, 1, 0]) await host.write(node, unequal, [node]);
    });
    await host.requireAgreement({ [unequal]: arrivalOrder, [equal]: tie });
  },
};

const lowVersion: Symptom = {
  promise: 'overwrites',
  broken: 'A write did not replace the value that its node had',
  hints: { 'many-leaders': [2] },
};

/** All other values rise, so without a lower one a node could take a value for its version. */
export const lowerValue: Scenario = {
  summary: 'a node replaces the third write of another node with a lower value',
  async run(host) {
    const key = host.createKey();
    const lower = host.nextValue();
    for (let i = 0; i < 3; i += 1) await host.write(0, key);
    await host.requireAgreement({ [key]: { ...lowVersion, promise: 'convergence' } });

    const before = await host.read(1, key, [1]);
    const write = await host.request(1, planWrite(key, lower, 1));
    if (write.outcome !== 'ok') return;
    await host.requireAgreement({ [key]: { ...lowVersion, promise: 'convergence' } });
    const after = await host.request(1, planRead(key, 1));
    if (after.output === before.output) host.requireFresh(lowVersion, write, after, [before]);
  },
};
