import { describe, expect, test } from 'vitest';
import { diskOf, type NodeId } from '../../../../src/replication/node-id.ts';
import { singleLeaderStage, type SingleLeaderStage } from './stage.ts';

function promote(stage: SingleLeaderStage, node: NodeId, number: number): void {
  stage.command(node, { kind: 'promote', epoch: { number, disk: diskOf(node) } });
  stage.run(10);
}

describe.for(['statement', 'trigger'])('a %s log', (log) => {
  /** n2 leads. n1 has a write that n2 lacks and then a config entry, and has undone only the config entry. */
  function undoPartly(): SingleLeaderStage {
    const stage = singleLeaderStage({ name: log, nodes: ['n1', 'n2', 'n3'], options: { sync: 'none', log } });
    stage.begin();
    stage.put('n1', 'x', 'shared');
    stage.run(100);
    stage.fault({ kind: 'isolate', node: 'n1' });
    stage.put('n1', 'x', 'lost');
    stage.command('n1', { kind: 'set', settings: { 'write-timeout': '1s' } });
    stage.run(10);
    stage.kill('n1');
    promote(stage, 'n2', 2);
    stage.start('n1');
    stage.heal();
    stage.runUntil('n1', ({ applied, received }) => applied.index < received.index);
    return stage;
  }

  function finish(stage: SingleLeaderStage, snapshots: number): void {
    stage.heal();
    stage.run(3000);
    stage.whole();
    expect(stage.judge.marks?.[`${log} log: snapshot instead of undo`] ?? 0).toBe(snapshots);
  }

  test('a snapshot follows the part of a rewind that was possible, and the write is listed', () => {
    const stage = undoPartly();
    finish(stage, 1);
    expect(stage.status('n1')!.discarded).toMatchObject([{ from: 4, to: 4 }]);
  });

  test('a node that has undone a part of its log leads with all of it', () => {
    const stage = undoPartly();
    promote(stage, 'n1', 3);
    finish(stage, 0);
    expect(stage.status('n1')).toMatchObject({ role: 'leader', discarded: [] });
  });

  test('rejoin=refuse also stops the snapshot, until the setting changes', () => {
    const stage = undoPartly();
    stage.command('n2', { kind: 'set', settings: { rejoin: 'refuse' } });
    stage.run(2000);
    expect(stage.status('n1')).toMatchObject({ keptOut: true, discarded: [] });
    stage.command('n2', { kind: 'set', settings: { rejoin: 'keep' } });
    finish(stage, 1);
  });

  test('a write that came with a snapshot leaves by another one, and is listed', () => {
    const stage = undoPartly();
    stage.kill('n3');
    stage.put('n2', 'x', 'lost too');
    stage.runUntil('n1', ({ copy }) => copy?.phase === 'catching-up');
    stage.kill('n2');
    stage.start('n3');
    promote(stage, 'n3', 3);
    stage.start('n2');
    finish(stage, 3);
    expect(stage.status('n1')!.discarded).toMatchObject([{ epoch: { number: 1 } }, { epoch: { number: 2 } }]);
  });
});
