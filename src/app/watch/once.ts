import type { WatchedRun, WatchedCluster } from './watched.ts';
import type { ViewName } from '../text/view-names.ts';
import { diffShard } from '../../cluster/client/diff-cluster.ts';
import { observeCluster } from './observe/observe-cluster.ts';
import { ScreenModel } from './model.ts';
import type { ScreenIo } from '../cli/screen-io.ts';
import { Player } from './replay/player.ts';
import type { Size } from './scene.ts';
import { renderFrame } from './watch-screen.tsx';
import { requestEvents } from '../../cluster/control/client.ts';
import { TrafficReader } from './observe/motion/seen-traffic.ts';

/** One frame of a view as text, cut to `size`, and without the lines for keys. */
export async function frameOnce(
  screen: WatchedCluster,
  size: Size,
  { colour, called }: Pick<ScreenIo, 'colour' | 'called'>,
): Promise<string> {
  using cluster = screen.cluster;
  const { options } = screen;
  const observation = await observeCluster(cluster, { traffic: new TrafficReader(cluster.dir, 'live') });
  const { snapshot } = observation;
  const model = new ScreenModel({
    kind: cluster.kind,
    snapshot,
    view: options.view as ViewName,
    ascii: options.ascii,
    called,
    size,
    nowMs: 0,
  });
  model.add(await requestEvents(cluster));
  if (options.view === 'keys') model.compared({ kind: 'read', diff: await diffShard(cluster, snapshot) });
  model.observed(observation);
  return joinRows(renderFrame(model.frame(), colour));
}

/** The same for a time of a recorded run. */
export function replayOnce(
  replay: WatchedRun,
  size: Size,
  { colour, called }: Pick<ScreenIo, 'colour' | 'called'>,
): string {
  const { model } = new Player(replay, { called, size });
  const rows = renderFrame(model.frame(), colour);
  // A small screen has only one line below the position.
  return model.scene().small ? rows.slice(0, -1).join('\n') : joinRows(rows);
}

function joinRows(rows: readonly string[]): string {
  // The last two rows are for messages and keys.
  return rows.slice(0, -2).join('\n').trimEnd();
}
