import { expect, test } from 'vitest';
import { findingsOf } from '../../../src/app/watch/headline.ts';
import { buildSnapshot } from '../../../src/snapshot/build-snapshot.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { listLossNotes, type LossFacts } from '../../../src/replication/single-leader/observer/loss-lines.ts';
import { lagging, sharded } from '../../cluster/client/sample.ts';
import { observations, observed } from '../../cluster/supervisor/observed.ts';
import { halved, healthy, noLeader, told, twoLeaders } from './story.ts';

function addLoss(snapshot: Snapshot, loss: Partial<LossFacts['lost']>): Snapshot {
  const facts = snapshot as unknown as LossFacts;
  const noteDetails = listLossNotes({ ...facts, lost: { ...facts.lost, complete: true, ...loss } });
  return {
    ...snapshot,
    health: { ...snapshot.health, notes: noteDetails.map(({ text }) => text), noteDetails },
  };
}

test.for([
  [5, ' ✕ no node is running: writes are refused · all 5 nodes are killed'],
  [4, ' ▲ 4 of 5 nodes are killed · n5 '],
] as const)('%i dead nodes are counted, also in a mode that misses no leader', ([dead, start]) => {
  const nodes = [1, 2, 3, 4, 5].map((n) => observed(`n${n}`, null, n <= dead ? { state: 'killed' } : {}));
  const snapshot = buildSnapshot(observations(nodes, { mode: 'leaderless' }, { options: { n: '3' } }));
  expect(told([snapshot], { view: 'events' }).rows()[0]).toContain(start);
});

test.for([
  [/^ ✕ 1 acknowledged write is lost · 2 leaders/, addLoss(twoLeaders(3, 10, 0), { acknowledged: 1 })],
  [
    /^ ✕ 3 acknowledged writes are lost.* · no leader/,
    addLoss(noLeader(5, 10, 0), { acknowledged: 3, perhaps: 2 }),
  ],
  [
    /^ . at least 12345 acknowledged writes are lost/,
    addLoss(halved(50, 900, 0), { acknowledged: 12_345, complete: false }),
  ],
  [/^ . 200 writes are lost that may have been acknowledged/, addLoss(halved(5, 900, 0), { perhaps: 200 })],
  [/^ ✕ shard 1: no leader/, sharded({ n2: { role: 'follower' }, n3: lagging })],
  [/^ . (the network is cut|cut into)/, halved(50, 900, 0)],
] as const)('at every width the first line has %s, and cuts no finding', ([worst, snapshot]) => {
  const model = told([snapshot], { view: 'events' });
  const problems = findingsOf(model.scene()).filter(({ level }) => level !== 'good').length;
  for (let columns = 60; columns <= 240; columns += 1) {
    model.resize({ columns, rows: 15 });
    const line = model.rows()[0]!;
    expect(line).toMatch(worst);
    expect(line).not.toContain('…');
    const shown = line.split(' · ').filter((part) => !/^\+|leads epoch/.test(part)).length;
    // On the narrowest screens, a long finding leaves no room for the count.
    if (columns >= 70) expect(shown + Number(/\+(\d+) more$/.exec(line)?.[1] ?? 0)).toBe(problems);
  }
});

test('help begins with the findings that had no room, and names each node', () => {
  const model = told([halved(50, 900, 0)]);
  model.press('?');
  const [first, , , title, ...rest] = model.rows();
  expect(title).toBe('Findings for which the first line has no room');
  for (const text of ['n7 is killed', 'n9 is paused', 'n50 is 12 entries behind'])
    expect([first, ...rest].filter((line) => line!.includes(text))).toHaveLength(1);
});

test('help begins with the keys if the first line has all findings', () => {
  const model = told([healthy(3, 10, 0)]);
  model.press('?');
  expect(model.rows().join('\n')).not.toContain('Findings');
});
