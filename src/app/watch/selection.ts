import type { NodeView } from '../../model/snapshot.ts';
import { hasSteadyWrites } from './history.ts';
import { roleOf } from './node-words.ts';
import type { Scene } from './scene.ts';

/** The selected node in the snapshot; null if there is no such node. */
export function selectedView({ snapshot, state }: Pick<Scene, 'snapshot' | 'state'>): NodeView | null {
  return snapshot.nodes.find(({ id }) => id === state.selected) ?? null;
}

/** True if the map is the dashboard, and not the boxes. Another view may be on the screen. */
export function isMapDashboard(scene: Pick<Scene, 'state' | 'history' | 'nowMs'>): boolean {
  return scene.state.map === null ? hasSteadyWrites(scene) : scene.state.map === 'dashboard';
}

export function showsDashboard(scene: Scene): boolean {
  const { state, small } = scene;
  return state.view === 'map' && !state.zoomed && !small && isMapDashboard(scene);
}

/**
 * The nodes that the filter leaves on the screen, in its order. In views that do not list nodes, the filter is not about nodes, so
 * all remain.
 */
export function visibleNodes(scene: Scene): readonly NodeView[] {
  const { state, snapshot } = scene;
  const isDashboard = showsDashboard(scene);
  const byRole = scene.small || isDashboard || state.view === 'overview';
  if (state.zoomed || (!byRole && state.view !== 'links')) return snapshot.nodes;
  return (isDashboard ? sortBySide(scene) : snapshot.nodes).filter((node) => {
    const role = roleOf(node, scene);
    const words = byRole ? [typeof role === 'string' ? role : role[1]] : [];
    return passes(state.filter, node.id, ...words);
  });
}

/** The sides of a partition, one after the other. The side of the first node comes first, so that few rows move. */
function sortBySide({ snapshot, wires }: Scene): readonly NodeView[] {
  const sides = Map.groupBy(snapshot.nodes, ({ id }) => wires.groups.find((group) => group.includes(id)));
  return [...sides.values()].flat();
}

/** True if the filter hides the selected node. Keys then do not act on it. */
export function isSelectionHidden(scene: Scene): boolean {
  return !visibleNodes(scene).some(({ id }) => id === scene.state.selected);
}

/** True if one of the texts contains the filter. Upper and lower case are the same. */
export function passes(filter: string, ...texts: readonly string[]): boolean {
  const wanted = filter.toLowerCase();
  return wanted === '' || texts.some((text) => text.toLowerCase().includes(wanted));
}

/** The part of a list that fits into `rows` and contains the item `index`. */
export function windowAround<T>(
  items: readonly T[],
  rows: number,
  index: number,
): { readonly from: number; readonly items: readonly T[] } {
  const from = Math.max(0, Math.min(items.length - rows, index - Math.floor(rows / 2)));
  return { from, items: items.slice(from, from + Math.max(0, rows)) };
}
