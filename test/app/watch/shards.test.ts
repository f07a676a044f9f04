import { expect, test } from 'vitest';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { stateFields } from '../../../src/app/watch/commands/watch-lines.ts';
import { at, lagging, node, ofSecond, sample, sharded } from '../../cluster/client/sample.ts';
import { told } from './story.ts';

function frameOf(snapshot: Snapshot): readonly string[] {
  return told([snapshot], { size: { columns: 120, rows: 20 } }).rows();
}

test('the screen shows the first shard, who leads which, and what is wrong in the others', () => {
  const [first, about, , head, ...rows] = frameOf(sharded());
  expect(first).toContain('n1 leads shard 0, n2 leads shard 1; all followers are up to date');
  expect(about).toContain('3 nodes · shard 0 of 2 · ');
  const column = head!.indexOf('leader of');
  expect(rows.slice(0, 3).map((row) => row.slice(column, column + 5).trim())).toEqual(['0', '1', '-']);

  const nodes = [
    node('n1', { replicas: [at(10, { role: 'leader' }), ofSecond(20)] }),
    node('n2', { replicas: [at(10), ofSecond(20, { role: 'leader' })] }),
    node('n3', { replicas: [at(10), lagging] }),
  ];
  expect(frameOf(sample({ nodes, forMs: 1500 }))[0]).toContain('shard 1: n3 is 2 entries behind');
  const [headless] = frameOf(sharded({ n2: { role: 'follower' } }));
  expect(headless).toContain('shard 1: no leader: writes are refused');
});

test('as lines, each shard has its word and epoch', () => {
  expect(stateFields(sharded({ n3: lagging }))).toBe(
    'n1=leader/follower n2=follower/leader n3=follower/follower,behind epoch=1@n1/2@n2 contents=behind faults=-',
  );
});

test('the key m offers the shard that has no leader, and does not replace a healthy one', () => {
  expect(told([sharded()]).press('m')).toEqual({ kind: 'run', words: ['promote', 'n1'] });

  const model = told([sharded({ n2: { role: 'follower' } })]);
  expect(model.press('m')).toBeNull();
  expect(model.state.input).toMatchObject({ kind: 'command', suggestion: 'promote n1 --shard 1' });
});
