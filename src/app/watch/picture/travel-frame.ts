import type { PictureMoment } from '../slow-motion.ts';
import { rankOperations } from './clients.ts';
import { countLanes } from './lanes.ts';
import { listPictureLinks } from './links.ts';
import type { PartRows } from './rows.ts';
import { tellStory, type PictureStory, type StoryNode, type StoryOptions } from './story.ts';
import type { PictureSubjects } from './subjects.ts';
import { describeMoment } from './travel-words.ts';
import { LinkLoads, type TravelOptions } from './travel.ts';

/** A frame of slow motion has the boxes, keys and rows of the picture at its end, so that nothing jumps. */
export function fillMoment(
  moment: PictureMoment,
  planned: PictureSubjects,
  plannedRows: PartRows,
  room: number,
  options: StoryOptions & TravelOptions,
): { readonly story: PictureStory; readonly subjects: PictureSubjects; readonly rows: PartRows } {
  const story = tellMoment(moment, options);
  const findNow = (old: readonly StoryNode[]): readonly StoryNode[] =>
    old.flatMap(({ id }) => story.nodes.find((one) => one.id === id) ?? []);
  const boxed = findNow(planned.boxed);
  const all = listPictureLinks(story, boxed, new LinkLoads(moment.seen, story, options));
  const links =
    countLanes(all) < boxed.length
      ? all
      : all.filter(
          (one) =>
            one.rank < 0 || planned.links.some(({ left, right }) => left === one.left && right === one.right),
        );
  const subjects: PictureSubjects = {
    remark: { level: 'good', text: describeMoment(moment, story) },
    operations: rankOperations(story, []),
    stressed: new Set(story.news),
    boxed,
    crowd: findNow(planned.crowd),
    keys: planned.keys.flatMap(({ key }) => story.keys.find((one) => one.key === key) ?? []),
    links,
    otherLinks: all.filter((link) => !links.includes(link)),
  };
  // The sentence and the messages take the rows that the final picture leaves empty.
  const { gap, rest, lanes, remark } = plannedRows;
  const free = room - Object.values(plannedRows).reduce((sum: number, one: number) => sum + one, 0);
  const more = Math.min(
    free + gap + rest,
    Math.max(0, countLanes(links.filter(({ rank }) => rank < 0)) - lanes),
  );
  const left = free + gap + rest - more;
  const added = Math.min(left, Math.max(0, 2 - remark));
  const newGap = Math.min(1, left - added);
  return {
    story,
    subjects,
    rows: {
      ...plannedRows,
      lanes: lanes + more,
      rest: 0,
      remark: remark + left - newGap,
      gap: newGap,
    },
  };
}

function tellMoment(
  { seen, logs, summary, happenings: [first] }: PictureMoment,
  { ascii, selected }: StoryOptions,
): PictureStory {
  const story = tellStory(seen, { ascii, ...(selected !== undefined && { selected }) });
  const nodes = story.nodes.map((node) => {
    const log = logs.get(node.id);
    return log === undefined ? node : { ...node, sketch: { ...node.sketch, log } };
  });
  const commands = summary?.kind === 'repeat' ? summary.commands : 'command' in first! ? [first.command] : [];
  const own = story.operations.filter(({ startMs }) => commands.some((one) => one.startMs === startMs));
  return { ...story, nodes, news: own.length > 0 ? own : story.news };
}
