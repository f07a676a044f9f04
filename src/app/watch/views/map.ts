import { count } from '../../../lib/text.ts';
import { isUnchanged } from '../observe/motion/compare-snapshots.ts';
import { stampContents } from '../observe/observe-cluster.ts';
import { markOldValues } from '../observe/old-values.ts';
import type { Observation } from '../observe/observation.ts';
import { hasSteadyWrites } from '../history.ts';
import type { Line } from '../../text/line.ts';
import { drawPicture } from '../picture/picture.ts';
import type { Scene } from '../scene.ts';
import { passes } from '../selection.ts';
import { motionSpeed } from '../slow-motion.ts';
import { body, type View } from '../view.ts';
import { eventLines } from './events.ts';
import { faultLines } from './faults.ts';

/** A shorter list of events would say too little. */
const minEventRows = 4;
const loadNewsMs = 5000;

/** The picture of the cluster. Faults and the newest events take the rows that it leaves. */
export const mapView: View = (scene, { columns, rows }) => {
  const { ascii, wires, state, observed, replay } = scene;
  const seen = joinObserved(scene);
  const omission = scene.omission === undefined ? [] : [`No slow motion: ${scene.omission}.`];
  const notes = [...explainBoxes(seen, replay !== undefined), ...omission];
  const legend = [...describeLoadReads(observed?.now), ...notes.map((text): Line => [['dim', ` ${text}`]])];
  const picture = drawPicture(seen, {
    size: { columns, rows: rows - legend.length },
    ascii,
    wires,
    before: observed?.before,
    selected: state.selected,
    isLive: true,
    ageMs: scene.pollAgeMs ?? 0,
    moment: scene.moment,
  });
  const faults = faultLines(scene, columns - 1).map((line): Line => [' ', ...line]);
  const top = [...picture, ...legend];
  if (faults.length > 0 && top.length + faults.length < rows) top.push([], ...faults);
  const left = rows - top.length - 1;
  return body(
    left < minEventRows || scene.events.length === 0
      ? top
      : [...top, [], ...eventLines(scene, { columns, rows: left }, 0).lines],
    // The lines above the picture already show the present.
    scene.moment !== undefined ? `slow motion: - + ${motionSpeed.label}` : describeKeys(scene),
  );
};

function describeKeys(scene: Scene): string {
  if (hasSteadyWrites(scene)) return 'd: dashboard';
  return scene.replay === undefined ? 'arrows select a node' : '';
}

/** Empty if the load had ended some time before the poll. */
function describeLoadReads(seen: Observation | undefined): readonly Line[] {
  const lastMs = seen?.operations.findLast(({ load }) => load !== null)?.startMs ?? 0;
  if (!seen?.loadReads?.stale || (seen.traffic?.atMs ?? 0) - lastMs > loadNewsMs) return [];
  const { load, stale, total } = seen.loadReads;
  return [
    [['bad', ` ! Stale reads: at least ${stale} of the last ${count(total, 'read')} of load ${load}.`]],
  ];
}

/** Empty if the boxes show what the nodes store. */
function explainBoxes({ keys, isAtRest }: Observation, isReplay: boolean): readonly string[] {
  if (keys.some(({ copies }) => Object.values(copies).some(({ state }) => state === 'answered')))
    return ["The boxes show each node's last answers to clients, not what it stores."];
  if (
    isAtRest === false &&
    keys.some(({ copies }) => Object.values(copies).some(({ state }) => state === 'old'))
  )
    return ['Values in (brackets) may have changed since they were read.'];
  return isReplay && keys.length > 0
    ? ['A replay shows in (brackets) the last recorded write that reached a node.']
    : [];
}

/**
 * Snapshots come more often than polls of the values, so the newest of both are joined. The filter chooses keys.
 *
 * A single write shows in a snapshot first, which does not say what key it has changed. All values of the node would
 * stand in brackets until the poll that follows. So a picture of a cluster at rest waits for that poll, unless a role,
 * a state or a fault has changed.
 */
function joinObserved({ kind, whole, observed, state: { filter } }: Scene): Observation {
  const {
    operations = [],
    keys = [],
    conflicts = [],
    traffic,
    isAtRest,
    snapshot: polled = whole,
  } = observed?.now ?? {};
  const awaitsPoll =
    isAtRest === true && isUnchanged(polled, whole) && stampContents(polled) !== stampContents(whole);
  const snapshot = awaitsPoll ? polled : whole;
  const isChosen = ({ key }: { readonly key: string | null }): boolean => passes(filter, key ?? '');
  return {
    kind,
    snapshot,
    operations: operations.filter(isChosen),
    keys: markOldValues(keys.filter(isChosen), polled, snapshot),
    isAtRest,
    conflicts: conflicts.filter(isChosen),
    ...(traffic && { traffic }),
  };
}
