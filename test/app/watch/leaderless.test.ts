import { describe, expect, test } from 'vitest';
import { compareVersions } from '../../../src/modes/leaderless/client/compare-versions.ts';
import { noRepairCounts } from '../../../src/replication/status/repair-counts.ts';
import { buildSnapshot } from '../../../src/snapshot/build-snapshot.ts';
import { RenderedModel } from './story.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { LeaderlessStatus } from '../../../src/replication/leaderless/status.ts';
import { noVersions, writeVersion, type KeyVersions } from '../../../src/replication/leaderless/siblings.ts';
import { diskOf, type NodeId } from '../../../src/replication/node-id.ts';
import { observations, observed } from '../../cluster/supervisor/observed.ts';
import { placeOn } from '../../replication/leaderless/placed.ts';
import { kindOf } from '../../support/kinds.ts';

const ids = ['n1', 'n2', 'n3'];

/** Three nodes. n3 was down while the others got two writes. */
function lacking(): Snapshot {
  const digest = (a: NodeId, b: NodeId): number => ([a, b].includes('n3') ? diskOf(a) : 0);
  const statusOf = (id: NodeId): LeaderlessStatus => {
    const others = ids.filter((one) => one !== id);
    const shared = Object.fromEntries(others.map((one) => [one, digest(id, one)]));
    const common = { stopped: null, pending: 0, suspects: [], heard: others };
    return {
      ...common,
      keys: id === 'n3' ? 1 : 3,
      repairs: 0,
      written: 0,
      shared,
      layout: 1,
      tombstones: 0,
      leftover: 0,
      hints: { held: {}, created: 0, delivered: 0, expired: 0, moved: 0 },
      round: null,
      antiEntropy: { ...noRepairCounts, rounds: 0 },
    };
  };
  const options = { n: '3', w: '2', r: '2' };
  const nodes = ids.map((id) => observed(id, statusOf(id)));
  return buildSnapshot(observations(nodes, { cluster: 't1', mode: 'leaderless' }, { options }));
}

function written(old: KeyVersions, counter: number, value: string | null): KeyVersions {
  const context = value === null ? old.clock : [];
  return writeVersion(old, { actor: diskOf('n1'), counter, wall: counter, value }, context, 'dotted');
}

const milk = written(noVersions, 1, 'milk');
const both = written(milk, 2, 'eggs, ham');
const deleted = written(both, 3, null);

describe('a cluster without a leader', () => {
  const diff = compareVersions(
    ids.map((node) => ({
      node,
      contents: {
        keys: new Map(node === 'n3' ? [['cart', milk]] : Object.entries({ cart: both, x: deleted, y: milk })),
      },
    })),
    placeOn(ids),
  );
  const model = (): RenderedModel => {
    const size = { columns: 80, rows: 24 };
    const shown = { view: 'overview', ascii: false, called: 'replab' } as const;
    const screen = new RenderedModel({
      kind: kindOf(lacking()),
      snapshot: lacking(),
      ...shown,
      size,
      nowMs: 0,
    });
    screen.compared({ kind: 'read', diff });
    return screen;
  };

  test('overview, keys, a node and help', async () => {
    const screen = model();
    const pages = ['2', '4', 'enter', '?'].map((key) => {
      screen.press(key);
      return screen.rows().join('\n');
    });
    await expect(pages.join(`\n${'='.repeat(80)}\n`)).toMatchFileSnapshot('golden/leaderless-80x24.txt');
  });

  test('there is nothing to promote, and no screen speaks of a leader', () => {
    const screen = model();
    expect(screen.press('m')).toBeNull();
    screen.resize({ columns: 200, rows: 80 });
    const pages = ['1', '2', '3', '4', 'enter', '?'].map((key) => {
      screen.press(key);
      return screen.rows().join('\n');
    });
    expect(pages.join('\n').replaceAll('leaderless', '')).not.toMatch(/leader|promote|epoch/);
  });
});
