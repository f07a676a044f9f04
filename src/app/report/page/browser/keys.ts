import { greatest } from 'd3-array';
import { buildViewport } from '../draw/view.ts';
import type { PageOperation, Timeline } from '../page-data.ts';
import { findSubjectRange } from './details.ts';
import type { Viewer } from './viewer.ts';

interface KeyRow {
  readonly does: string;
  readonly keys: Readonly<Record<string, (viewer: Viewer) => void>>;
  /** A button names the key in its title, so the list leaves it out and fits into one line. */
  readonly hasButton?: true;
  /** Without it, the row always applies. */
  readonly applies?: (timeline: Timeline) => boolean;
}

const isLost = ({ loss }: PageOperation): boolean => loss !== null;

/** The keys of a figure. The visible list and the buttons use this table too. */
export const viewerKeys: readonly KeyRow[] = [
  {
    does: 'zoom',
    hasButton: true,
    keys: { '+': (viewer) => viewer.zoomBy(2), '-': (viewer) => viewer.zoomBy(0.5) },
  },
  {
    does: 'move',
    hasButton: true,
    keys: { ArrowLeft: (viewer) => viewer.panBy(-0.2), ArrowRight: (viewer) => viewer.panBy(0.2) },
  },
  { does: 'fit', hasButton: true, keys: { 0: (viewer) => viewer.showScene(viewer.scene) } },
  {
    does: 'next, previous operation',
    keys: { n: (viewer) => stepOperation(viewer, 1), p: (viewer) => stepOperation(viewer, -1) },
  },
  {
    does: 'next lost write',
    keys: { l: (viewer) => stepOperation(viewer, 1, isLost) },
    applies: ({ operations }) => operations.some(isLost),
  },
  {
    does: 'next contradiction',
    keys: { c: stepContradiction },
    applies: ({ contradictions }) => contradictions.length > 0,
  },
  { does: 'zoom to the selection', keys: { z: zoomToSelection } },
  {
    does: 'next scene',
    keys: { s: (viewer) => viewer.openScene(((viewer.scene + 2) % (viewer.timeline.scenes.length + 1)) - 1) },
    applies: ({ scenes }) => scenes.length > 1,
  },
  { does: 'time to scale', hasButton: true, keys: { t: (viewer) => viewer.toggleStretch() } },
  { does: 'select nothing', keys: { Escape: (viewer) => viewer.choose(null) } },
];

/** A key goes to the figure that fills most of the window, or to the one with the focus while that is in the window. */
export function listenForKeys(viewers: readonly Viewer[]): void {
  document.addEventListener('keydown', (event) => {
    const target = event.target as Element;
    if (target.matches('[type=search]') || event.ctrlKey || event.metaKey || event.altKey) return;
    // The arrows scroll a wide table or output that has the focus.
    if (event.key.startsWith('Arrow') && target.closest('.scrolls, pre') !== null) return;
    const shown = viewers.filter((one) => measureShownHeight(one) > 0);
    const viewer = shown.find(({ root }) => root.contains(target)) ?? greatest(shown, measureShownHeight);
    if (viewer !== undefined && pressViewerKey(viewer, event.key)) event.preventDefault();
  });
}

function measureShownHeight({ root }: Viewer): number {
  const { top, bottom } = root.getBoundingClientRect();
  return Math.min(bottom, innerHeight) - Math.max(top, 0);
}

/** Returns false if the key means nothing here. */
export function pressViewerKey(viewer: Viewer, pressed: string): boolean {
  const key = pressed === '=' ? '+' : pressed;
  const row = viewerKeys.find(({ keys }) => Object.hasOwn(keys, key));
  if (row === undefined || row.applies?.(viewer.timeline) === false) return false;
  row.keys[key]!(viewer);
  return true;
}

/** Goes on from the selected operation, or else from the edge of the view, and starts again after the last one. */
function stepOperation(viewer: Viewer, step: 1 | -1, test?: typeof isLost): void {
  const { operations } = viewer.timeline;
  const { selected, keys } = viewer.view;
  const viewport = buildViewport(viewer.view);
  const indexes = operations.flatMap((operation, i) =>
    (test?.(operation) ?? true) && (keys === null || operation.keys.some((key) => keys.has(key))) ? [i] : [],
  );
  if (step < 0) indexes.reverse();
  const edgeMs = step > 0 ? viewport.fromMs : viewport.toMs;
  const isAhead = (i: number): boolean =>
    selected?.list === 'operations'
      ? (i - selected.index) * step > 0
      : (operations[i]!.fromMs - edgeMs) * step >= 0;
  const index = indexes.find(isAhead) ?? indexes[0];
  if (index !== undefined) viewer.reveal({ list: 'operations', index });
}

function stepContradiction(viewer: Viewer): void {
  const { selected } = viewer.view;
  const next = selected?.list === 'contradictions' ? selected.index + 1 : 0;
  viewer.reveal({ list: 'contradictions', index: next % viewer.timeline.contradictions.length });
}

function zoomToSelection(viewer: Viewer): void {
  const { selected } = viewer.view;
  const range = selected && findSubjectRange(viewer.timeline, selected);
  if (range) viewer.showRange(range);
}
