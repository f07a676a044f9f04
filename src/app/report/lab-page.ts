import { parseOrNull } from '../../cluster/recording/files.ts';
import type { PageRun, StoryCommand, StoryPart, TimeRange, Timeline } from './page/page-data.ts';
import { chooseWorstResult } from './result.ts';
import type { CountedTimeline } from './timeline.ts';

/** The file in the folder of a lab's run that has its `LabPage`. */
export const labPageFile = 'lab-page.json';

/** The part of a page that comes from a lab. All its times are those of the wall clock. */
export interface LabPage extends Omit<PageRun, 'timelines'> {
  readonly schema: 'replab.lab-page/1';
  /** The sections that ran commands. */
  readonly scenes: Timeline['scenes'];
}

/** Null if the file is damaged, or of another version. The run then has a page without the text of its lab. */
export function parseLabPage(text: string): LabPage | null {
  const page = parseOrNull(text) as LabPage | null;
  return page?.schema === 'replab.lab-page/1' &&
    [page.story, page.scenes].every((list) => Array.isArray(list))
    ? page
    : null;
}

/** Puts the lab on the time axes of its clusters. `origins` has the wall clock at the start of each axis. */
export function addLabPage(
  lab: LabPage,
  timelines: readonly CountedTimeline[],
  origins: readonly number[],
): PageRun {
  const place = (range: TimeRange, timeline: number): (TimeRange & { readonly timeline: number })[] => {
    const fromMs = Math.max(timelines[timeline]!.fromMs, range.fromMs - origins[timeline]!);
    const toMs = Math.min(timelines[timeline]!.toMs, range.toMs - origins[timeline]!);
    return fromMs < toMs ? [{ fromMs, toMs, timeline }] : [];
  };
  const findTime = ({ during }: StoryCommand): StoryCommand['during'] =>
    timelines.flatMap((_, i) => (during === null ? [] : place(during, i))).at(-1) ?? null;
  const story = lab.story.map((part): StoryPart =>
    part.kind === 'commands'
      ? { ...part, commands: part.commands.map((one) => ({ ...one, during: findTime(one) })) }
      : part,
  );
  const withScenes = timelines.map((timeline, i) => {
    const own = lab.scenes.flatMap(({ title, ...range }) =>
      place(range, i).map(({ fromMs, toMs }) => ({ title, fromMs, toMs })),
    );
    const scenes = own
      .flatMap((scene) => trimScene(scene, timeline) ?? [])
      .flatMap((scene) => splitAtLoad(scene, timeline))
      .map((scene, at) => (at === 0 ? includeOpening(scene, timeline) : scene))
      .map((scene) => ({ ...scene, ...timeline.tell(scene) }));
    const title = timelines.length === 1 ? 'The cluster' : (scenes[0]?.title ?? `Cluster ${i + 1}`);
    return { ...timeline, title, scenes: scenes.length > 1 ? scenes : timeline.scenes };
  });
  const { title, verdict, facts, again, lesson } = lab;
  const result = chooseWorstResult(timelines.map((one) => one.result));
  return {
    title,
    ...(result && { result }),
    verdict,
    facts,
    again,
    story,
    ...(lesson && { lesson }),
    timelines: withScenes,
  };
}

type LabScene = Timeline['scenes'][number];

/** A section that begins with `reset` would open with the trouble of the section before. Null: it shows no client. */
function trimScene(scene: LabScene, { operations, events }: Timeline): LabScene | null {
  // SQL is not among the operations, so only a trap may show it.
  const firstMs = [
    ...operations.map(({ fromMs }) => fromMs),
    ...events.filter(({ name }) => name === 'trap-fired').map(({ atMs }) => atMs),
  ].find((ms) => ms >= scene.fromMs && ms <= scene.toMs);
  if (firstMs === undefined) return null;
  const reset = events.findLast(({ name, atMs }) => name === 'reset' && atMs <= firstMs);
  return { ...scene, fromMs: Math.max(scene.fromMs, reset?.atMs ?? 0) };
}

/** The operations before the first section belong to no scene, but the first one builds on them. */
function includeOpening(scene: LabScene, { operations: [first], events }: Timeline): LabScene {
  if (first === undefined || first.fromMs >= scene.fromMs) return scene;
  const isReset = events.some(({ name, atMs }) => name === 'reset' && atMs <= scene.fromMs);
  return isReset ? scene : { ...scene, fromMs: first.fromMs - 1 };
}

/** A section may show an anomaly with a few commands, and then count it with a load, which would hide them. */
function splitAtLoad(scene: LabScene, { operations, events }: Timeline): readonly LabScene[] {
  const load = events.find(
    ({ name, atMs }) => name === 'load-started' && atMs > scene.fromMs && atMs < scene.toMs,
  );
  if (load === undefined) return [scene];
  const before = operations.filter(({ fromMs }) => fromMs >= scene.fromMs && fromMs < load.atMs);
  if (before.length < 2 || before.every(({ kind }) => kind === 'write')) return [scene];
  return [
    { ...scene, toMs: load.atMs },
    { ...scene, title: `${scene.title}, under load`, fromMs: load.atMs },
  ];
}
