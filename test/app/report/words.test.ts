import { expect, test } from 'vitest';
import { listSettings } from '../../../src/app/report/facts.ts';
import { describeFault, describeFaultEnd } from '../../../src/faults/fault-words.ts';
import type { Recording } from '../../../src/cluster/recording/recording.ts';
import { faultKinds } from '../../../src/faults/faults.ts';

const nodes = ['n1', 'n2', 'n3'];

test.for([
  ['link n1:n2,n3 --loss 100% --class append', 'copies from n1 to n2 and n3 are lost'],
  ['link n1:n2 --both --delay 2s --loss 5%', 'messages from n1 to n2 and back are 2s late and lost (5%)'],
  ['link n1:n2 --loss 100% --class ack', 'ack messages from n1 to n2 are lost'],
  ['cut n1,n2:n1,n2', 'the link between n1 and n2 is cut'],
  ['partition n1/n2,n3', 'the network is split: n1 | n2, n3'],
  ['skew n1 --offset -5s', 'the clock of n1 is 5s behind'],
  ['lag @followers --pause', 'replication to the followers is paused'],
])('a slide names %s in words', ([text, words]) => {
  expect(describeFault(text!, nodes, [])).toBe(words);
});

test.for([
  ['partition n1/n2,n3', 'the partition of the network ends'],
  ['link n1:n2 --loss 100% --class append', 'copies from n1 to n2 are no longer lost'],
  ['lag @followers --pause', 'replication to the followers is no longer paused'],
  ['lag n2 2s', 'replication to n2 is no longer 2s late'],
  ['cut n1:n3', 'the link from n1 to n3 is no longer cut'],
  ['isolate n3', 'n3 is no longer cut off from the other nodes'],
  ['skew n1 --offset -5s', 'the clock of n1 is right again'],
  ['limit n1 5/s', 'n1 has no limit on requests any more'],
  ['disk n1 full', 'the disk of n1 is no longer full'],
  ['disk n1 lose-unsynced', 'the disk of n1 no longer loses unsynced data in a crash'],
  ['trap lose-reply', 'the trap ends'],
])('the end of %s has words', ([text, words]) => {
  expect(describeFaultEnd(text!, nodes, [])).toBe(words);
});

test('each kind of fault has words', () => {
  const usages = Object.values(faultKinds).map(({ usage }) => usage);
  expect(usages.filter((usage) => describeFault(usage, nodes, []) === usage)).toEqual([]);
});

test('the configuration has each value that a setting had in the time of the page', () => {
  const recording = {
    spec: { mode: 'single-leader', engine: 'replab', nodes, options: { failover: 'manual' } },
    snapshots: [null, 'manual', 'quorum', null, 'quorum'].map((failover, i) => ({
      tMs: (i + 1) * 1000,
      options: { failover },
    })),
  } as unknown as Recording;
  const read = (fromMs: number) => listSettings(recording, { fromMs, toMs: 9000 }).at(-1)!.value;
  expect([read(0), read(4500)]).toEqual(['manual; quorum from 3.000 s', 'quorum']);
});
