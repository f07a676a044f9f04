import { expect, test } from 'vitest';
import type { ClusterChange } from '../../../src/app/watch/observe/motion/cluster-timeline.ts';
import { tellStory } from '../../../src/app/watch/picture/story.ts';
import { describeMoment } from '../../../src/app/watch/picture/travel-words.ts';
import type { PictureMoment } from '../../../src/app/watch/slow-motion.ts';
import { observationOf } from './observe/seen.ts';
import { healthy } from './story.ts';

const story = tellStory(observationOf(healthy(3, 9, 0), [], {}), { ascii: false });

test.for([
  ['partition n1,n2/n3', 'partition n1/n2/n3', 'A fault begins: the network is split: n1 | n2 | n3.'],
  ['skew n1 --offset 1s', 'skew n1 --offset 5s', 'A fault begins: the clock of n1 is 5s ahead.'],
  [
    'skew n2 --offset 1s',
    'skew n1 --offset 5s',
    'The clock of n2 is right again. A fault begins: the clock of n1 is 5s ahead.',
  ],
  [
    'lag n2 1s',
    'lag n2 2s',
    'Replication to n2 is no longer 1s late. A fault begins: replication to n2 is 2s late.',
  ],
])('%s ends as %s begins', ([ended, begun, sentence]) => {
  const changes = [
    { to: 'on', fault: { text: begun } },
    { to: 'off', fault: { text: ended } },
  ] as ClusterChange[];
  const moment = { happenings: [{ kind: 'change', changes }] } as unknown as PictureMoment;
  expect(describeMoment(moment, story)).toBe(sentence);
});
