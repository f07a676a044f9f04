import { expect, test } from 'vitest';
import { createAbsenceCheck, listNewIncarnations } from '../../../src/cluster/recording/cluster-phases.ts';
import { OperationLinker } from '../../../src/cluster/recording/link-operations.ts';
import type { RecordedHistory } from '../../../src/cluster/recording/recording.ts';
import type { ClusterEvent } from '../../../src/model/event.ts';
import type { MessageNote } from '../../../src/replication/messages/message-notes.ts';
import { singleLeaderNotes } from '../../../src/replication/single-leader/message-notes.ts';

/** `10 started n1` is an event at 10 ms. */
function parseEvents(text: string): readonly ClusterEvent[] {
  return text.split(', ').map((one) => {
    const [tMs, name, node = null] = one.split(' ');
    return { tMs: Number(tMs), name, node } as ClusterEvent;
  });
}

/** One write of x = 1 at 10 ms, without an answer. The result counts the operations of each message. */
function createLink(events: string) {
  const write = { id: 0, f: 'write', key: 'x', input: '1', outcome: 'info', startMs: 10, endMs: null };
  const history = { history: { operations: [write] }, beganMs: 0 } as unknown as RecordedHistory;
  const linker = new OperationLinker([history], listNewIncarnations(parseEvents(events)));
  return (ms: number, kind: 'append' | 'ack', note: MessageNote): number => {
    const [from, to] = kind === 'append' ? ['n1', 'n2'] : ['n2', 'n1'];
    const times = { sentUs: ms * 1000, arrivedUs: ms * 1000 + 1, againUs: null, brokenUs: null };
    const message = { from, to, class: kind, lane: null, shard: 0, note, end: null, ...times };
    return linker.link(message, singleLeaderNotes.explain(kind, note)).length;
  };
}

const append = [[1, 1, 5, 5, 'x', '1']];

test('an acknowledgement of another epoch does not belong to a write at the same index', () => {
  const link = createLink('0 up');
  expect([link(20, 'append', append), link(30, 'ack', [3, 1, 5]), link(40, 'ack', [1, 1, 5])]).toEqual([
    1, 0, 1,
  ]);
});

test('messages after a `reset` do not belong to an operation before it', () => {
  const link = createLink('0 up, 1 started n1, 15 reset, 25 started n1');
  expect([link(20, 'append', append), link(30, 'ack', [1, 1, 5]), link(40, 'append', append)]).toEqual([
    1, 0, 0,
  ]);
});

test('a node is absent while the cluster starts or stops, but not after a `kill` or if it never starts', () => {
  const isAbsent = createAbsenceCheck(
    parseEvents('0 up, 10 started n1, 20 killed n1, 30 started n1, 40 reset, 50 started n1, 60 down'),
  );
  expect([5, 15, 25, 35, 45, 55, 65].filter((ms) => isAbsent('n1', ms))).toEqual([5, 45, 65]);
  expect(isAbsent('n2', 25)).toBe(false);
});
