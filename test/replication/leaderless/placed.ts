import { firstLayout } from '../../../src/replication/layout.ts';
import type { PlacedCluster } from '../../../src/replication/leaderless/findings.ts';
import { Ring } from '../../../src/replication/leaderless/ring.ts';
import { leaderlessSettings } from '../../../src/replication/leaderless/settings.ts';

export function placeOn(nodes: readonly string[], n = 3): PlacedCluster {
  const settings = leaderlessSettings({ n: String(n) }, nodes);
  return { settings, ring: new Ring(firstLayout(nodes), settings) };
}
