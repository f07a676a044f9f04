import { expect, test } from 'vitest';
import { listRevisionConflicts } from '../../../../src/modes/multi-leader/servers/read-revisions.ts';
import { RevisionProgress } from '../../../../src/replication/multi-leader/servers/revision-progress.ts';
import { measureSole, type MeshNode } from '../../../../src/replication/multi-leader/servers/round.ts';

/** For each key, its leaf and then the ancestors of that leaf. */
function server(id: string, written: number, keys: Record<string, string>, isRead = true): MeshNode {
  const held = Object.entries(keys).map(([key, text]) => {
    const [leaf, ...replaces] = text.split(' ');
    return [key, { revs: [leaf!], replaces }] as const;
  });
  const idle = {
    applied: {},
    sources: [],
    conflicts: null,
    keys: 0,
    suspects: [],
    stopped: null,
    pending: 0,
  };
  const digest = isRead ? JSON.stringify(keys) : null;
  return {
    id,
    status: { ...idle, written, digest, held: { database: 'd', unreplicated: [], keys: new Map(held) } },
  };
}

test('a node lacks a key once, however many others have it, and never lacks an ancestor', () => {
  const measured = new RevisionProgress().measure([
    server('n1', 2, { x: '2-b 1-a' }),
    server('n2', 9, { x: '2-b 1-a' }),
    server('n3', 2, { x: '1-a', y: '1-c' }),
  ]);
  expect(measured.map(({ backlog }) => backlog)).toEqual([
    { behind: 1, unsent: 0 },
    { behind: 1, unsent: 0 },
    { behind: 1, unsent: 1 },
  ]);
  expect(measured[0]!.status.applied).toEqual({ n2: 9, n3: 0 });
});

test('a position moves while writes go on, but never past a revision that is missing', () => {
  const progress = new RevisionProgress();
  const readPosition = (written: number, atOrigin: string, here: string): number | undefined =>
    progress.measure([server('n1', written, { x: atOrigin }), server('n2', 1, { x: here })])[1]!.status
      .applied['n1'];
  expect(readPosition(1, '1-a', '1-a')).toBe(1);
  expect(readPosition(2, '2-b 1-a', '1-a')).toBe(1);
  expect(readPosition(3, '3-c 2-b 1-a', '1-a')).toBe(1);
  expect(readPosition(4, '4-d 3-c 2-b 1-a', '2-b 1-a')).toBe(2);
});

test.for([
  ['the node', server('n1', 5, { x: '1-a' }), server('n2', 0, {}), 0],
  ['the origin', server('n2', 1, { x: '1-a' }), server('n1', 1, { y: '1-b' }), 0],
] as const)('an old position does not count after %s got another disk', ([, survivor, renewed, position]) => {
  const progress = new RevisionProgress();
  progress.measure([server('n1', 5, { x: '1-a' }), server('n2', 1, { x: '1-a' })]);
  progress.measure([survivor]);
  const n2 = progress.measure([survivor, renewed]).find(({ id }) => id === 'n2')!;
  expect([n2.status.applied['n1'], n2.backlog!.behind]).toEqual([position, 1]);
});

test('nothing is known while a node has not read all its data', () => {
  const [n1] = new RevisionProgress().measure([server('n1', 0, {}), server('n2', 0, {}, false)]);
  expect([n1!.backlog, n1!.status.applied]).toEqual([{ behind: null, unsent: null }, {}]);
});

test('only values that have met at a node are a conflict, and a deleted leaf is none', () => {
  const [gone, a, b, c] = [null, 'a', 'b', 'c'].map((value, i) => ({ id: `1-${i}`, value, replaces: [] }));
  const copies = new Map([
    ['n1', [a!, b!]],
    ['n2', [gone!, a!, b!]],
    ['n3', [gone!, c!]],
  ]);
  expect(listRevisionConflicts({ key: 'x', copies })).toMatchObject([
    { result: ['a', 'b'], versions: [{ wins: false }, { wins: true }], seenBy: ['n1', 'n2'] },
  ]);
});

test('a node that restarts with its data keeps its positions, and only new keys are sole copies', () => {
  const progress = new RevisionProgress();
  const n1 = server('n1', 48, { x: '1-a' });
  progress.measure([n1, server('n2', 48, { x: '1-a' })]);
  const n2 = server('n2', 49, { x: '1-a', y: '1-b' });
  progress.measure([n2]);
  const [restarted, ahead] = progress.measure([n1, n2]);
  expect(restarted!.status.applied).toEqual({ n2: 48 });
  expect(measureSole(ahead!, [restarted!])).toBe(1);
});
