import type { PageRun, StoryPart, TimeRange, Timeline } from '../page/page-data.ts';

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
  try {
    const page = JSON.parse(text) as LabPage;
    return page.schema === 'replab.lab-page/1' ? page : null;
  } catch {
    return null;
  }
}

/** Puts the lab on the time axis of its first cluster, which begins at `originMs`. */
export function addLabPage(lab: LabPage, timelines: readonly Timeline[], originMs: number): PageRun {
  const [first, ...others] = timelines;
  const place = (range: TimeRange | null): TimeRange | null => {
    if (range === null || first === undefined) return null;
    const fromMs = Math.max(first.fromMs, range.fromMs - originMs);
    const toMs = Math.min(first.toMs, range.toMs - originMs);
    return fromMs <= toMs ? { fromMs, toMs } : null;
  };
  const story = lab.story.map((part): StoryPart =>
    part.kind === 'commands'
      ? { ...part, commands: part.commands.map((one) => ({ ...one, during: place(one.during) })) }
      : part,
  );
  const scenes = lab.scenes.flatMap((scene) => {
    const range = place(scene);
    return range === null || range.toMs === range.fromMs ? [] : [{ ...range, title: scene.title }];
  });
  const { title, verdict, facts, again } = lab;
  const own = first === undefined ? [] : [scenes.length > 1 ? { ...first, scenes } : first];
  return { title, verdict, facts, again, story, timelines: [...own, ...others] };
}
