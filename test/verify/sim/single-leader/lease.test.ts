import { expect, test } from 'vitest';
import type { Outcome } from '../../../../src/replication/requests/request.ts';
import { singleLeaderStage } from './stage.ts';

test('a longer timeout does not revive a lease while the followers still have the shorter one', () => {
  const stage = singleLeaderStage({
    name: 'lease',
    nodes: ['n1', 'n2', 'n3'],
    options: { sync: 'none', failover: 'quorum', 'election-timeout': '10s' },
  });
  stage.begin();
  stage.fault({ kind: 'cut', from: ['n2', 'n3'], to: ['n1'] });
  stage.command('n1', { kind: 'set', settings: { 'election-timeout': '600ms' } });
  stage.run(200);
  stage.fault({ kind: 'isolate', node: 'n1' });
  stage.command('n1', { kind: 'set', settings: { 'election-timeout': '10s' } });
  stage.runUntil('n2', ({ epoch }) => epoch.number > 1);
  const answers: (Outcome | null)[] = [];
  stage.request('n1', { op: { kind: 'put', key: 'x', value: '1' } }, (answer) => answers.push(answer));
  stage.run(100);
  expect(stage.status('n1')).toMatchObject({ role: 'leader', lease: false });
  expect(answers.map((answer) => answer?.type)).not.toContain('ok');
});
