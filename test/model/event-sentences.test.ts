import { expect, test } from 'vitest';
import { describeEvent } from '../../src/model/event-sentences/describe-event.ts';
import { readEvent, type ClusterEvent, type StoredEvent } from '../../src/model/event.ts';
import { eventFields } from '../../src/replication/events/event-fields.ts';

function createEvent(node: string | null, name: string, fields: StoredEvent['fields']): ClusterEvent {
  return readEvent({ seq: 1, tMs: 0, node, name, fields });
}

test.for([
  ['n2 became the leader of epoch 2 (shard 0)', 'promoted', { epoch: '2@n2.1', shard: 0 }],
  ['n2 stepped down: it votes for epoch 3', 'stepped-down', { why: 'it votes for 3@n1' }],
  ['replab made n2 step down for n1', 'stepped-down', { for: 'n1' }],
  [
    'n2 discarded an acknowledged write of NaN (entry 4)',
    'discarded',
    { at: '1@n2/4', key: 'NaN', acknowledged: true },
  ],
  ['n2 discarded entry 4', 'discarded', { at: '1@n2/4', key: null, acknowledged: null }],
  ['n2 began to stream from n1 after a full resync', 'subscribed', { from: 'n1', resync: 'full' }],
  ['replab made n2 follow n1', 'following', { leader: 'n1', by: 'replab' }],
  [
    'replab ran pg_rewind on n2, which rewound its log to match n1',
    'rewound',
    { from: 'n1', by: 'pg_rewind', ms: 9 },
  ],
  [
    'replab gave n2 a dump of the leader, which rewound its log by 1 entry: the errant 2:7',
    'rewound',
    { entries: 1, by: 'mysqldump', errant: '2:7' },
  ],
  [
    String.raw`The trap f1 dropped n2's reply to select pay(\u001b)`,
    'trap-fired',
    { id: 'f1', effect: 'lose-reply', statement: 'select\n  pay(\u001B)' },
  ],
  ['n2 reported grew size=3', 'grew', { size: 3 }],
  ['n2 reported healed ids=7', 'healed', { ids: 7 }],
  ['n2 was killed', 'killed', { lostFrames: 'many' }],
  ['n2 reported constructor', 'constructor', {}],
  ['n2 halted at entry 4: no such table', 'stopped', { reason: 'no such table', at: '1@n1/4' }],
  ['n2 reported repaired from=n1', 'repaired', { from: 'n1' }],
] as const)('%s', ([sentence, name, fields]) => {
  expect(describeEvent(createEvent('n2', name, fields))).toBe(sentence);
});

test.for([
  ['partition n1/n2,n3', 'The partition f1 separated n1 from n2 and n3'],
  ['partition n1,n2/n2,n3', 'The partition f1 split the network (n1,n2/n2,n3)'],
  ['cut n1:n2 --reset', 'The cut f1 blocked messages from n1 to n2, and reset the connections'],
  [
    'link n1:n2 --both --delay 1s --loss 5%',
    'The fault f1 put delay 1s, loss 5% on the link from n1 to n2 and back',
  ],
  ['trap hang --match --reset', 'The trap f1 was armed: hang --match --reset'],
  ['skew n1 --offset -2s', 'The fault f1 skewed the clock of n1: offset -2s'],
  ['disk n1 slow 5ms', 'The fault f1 slowed the disk of n1 by 5ms'],
] as const)('the fault `%s`', ([text, sentence]) => {
  expect(describeEvent(createEvent(null, text.split(' ')[0]!, { id: 'f1', text }))).toBe(sentence);
});

test('the end of a fault names its kind if the log has its start', () => {
  const healed = createEvent(null, 'healed', { ids: 'f1', heldFrames: 4 });
  const start = createEvent(null, 'isolate', { id: 'f1', text: 'isolate n1' });
  expect(describeEvent(healed, [start])).toBe('The cut f1 ended; it had held back 4 data messages');
  expect(describeEvent(healed)).toBe('The fault f1 ended; it had affected 4 data messages');
});

test('every event has a whole sentence without its optional fields', () => {
  const samples: StoredEvent['fields'] = { string: 'cut n1:n2 1', number: 1, boolean: true };
  const sentences = Object.entries(eventFields).map(([name, types]) => {
    const required = Object.entries<string>(types).filter(([, type]) => !type.endsWith('?'));
    const fields = required.map(([field, type]) => [field, type.split('|')[0]!] as const);
    return describeEvent(
      createEvent(
        'n1',
        name,
        Object.fromEntries(fields.map(([field, type]) => [field, samples[type] ?? type])),
      ),
    );
  });
  expect(sentences.filter((sentence) => /^n1 reported|undefined|NaN/.test(sentence))).toEqual([]);
});
