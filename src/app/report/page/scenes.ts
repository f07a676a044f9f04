import type { PageRun, PageScene, TimeRange, Timeline } from './page-data.ts';

/** A view with more operations shows a load. Only then do plots, counters and filters tell more than the diagram. */
const smallRunMax = 60;

/** The index of the whole timeline, wherever an index names a scene. */
export const wholeRun = -1;

/** The position of a timeline in its run. It gives the scenes their names in URLs and on slides. */
export interface ScenePosition {
  readonly runTitle: string;
  /** The start of each id. It is empty if the page has one run. */
  readonly prefix: string;
  /** Scenes are numbered through all timelines of a run. So many come before those of this timeline. */
  readonly before: number;
  /** Those of all scenes of the run. */
  readonly titles: readonly string[];
}

/** The indexes of the scenes that have a number. A timeline without parts is one scene. */
export function listScenes({ scenes }: Timeline): number[] {
  return scenes.length > 1 ? [...scenes.keys()] : [wholeRun];
}

export function findScene(timeline: Timeline, scene: number): PageScene {
  if (timeline.scenes.length > 1) return timeline.scenes[scene] ?? { ...timeline, title: 'Whole run' };
  return timeline;
}

/** A scene without operations has little to show, so a page opens with the first one that has some. */
export function findOpeningScene(timeline: Timeline): number {
  const all = listScenes(timeline);
  return all.find((scene) => countOperationsIn(timeline, findScene(timeline, scene)) > 0) ?? all[0]!;
}

/** Returns the position of each timeline. */
export function placeScenes({ title, timelines }: PageRun, prefix = ''): ScenePosition[] {
  const countUpTo = (end: number): number => timelines.slice(0, end).flatMap(listScenes).length;
  const titles = timelines.flatMap((one) => listScenes(one).map((scene) => findScene(one, scene).title));
  return timelines.map((_, i) => ({ runTitle: title, prefix, before: countUpTo(i), titles }));
}

/** Null: the view has several scenes. */
export function numberScene(timeline: Timeline, { before }: ScenePosition, scene: number): number | null {
  if (timeline.scenes.length <= 1) return before + 1;
  return scene === wholeRun ? null : before + scene + 1;
}

/** The fragment of a scene's URL, such as `scene-2` or `scenes-1-3`. */
export function nameSceneId(timeline: Timeline, position: ScenePosition, scene: number): string {
  const { prefix, before } = position;
  const number = numberScene(timeline, position, scene);
  return (
    prefix + (number === null ? `scenes-${before + 1}-${before + timeline.scenes.length}` : `scene-${number}`)
  );
}

export function showsLoad(timeline: Timeline, range: TimeRange): boolean {
  return countOperationsIn(timeline, range) > smallRunMax;
}

function countOperationsIn({ operations }: Timeline, range: TimeRange): number {
  return operations.filter(({ fromMs }) => range.fromMs <= fromMs && fromMs <= range.toMs).length;
}
