import type { SeenOperation } from '../observe/observation.ts';
import type { Size } from '../scene.ts';
import { chooseBoxed } from './box-row.ts';
import { rankOperations } from './clients.ts';
import { countLanes } from './lanes.ts';
import { listPictureLinks, type PictureLink } from './links.ts';
import type { Remark } from './remarks/phrases.ts';
import { findRemark } from './remarks/remarks.ts';
import type { PictureStory, StoryKey, StoryNode } from './story.ts';
import type { LinkLoads } from './travel.ts';

/** All that the picture would show in a room of any height. In each list, the most important comes first. */
export interface PictureSubjects {
  readonly remark: Remark;
  readonly operations: readonly SeenOperation[];
  readonly stressed: ReadonlySet<SeenOperation>;
  readonly boxed: readonly StoryNode[];
  readonly crowd: readonly StoryNode[];
  readonly keys: readonly StoryKey[];
  readonly links: readonly PictureLink[];
  /** A mesh of many healthy links would hide the few that matter, so these are only counted. */
  readonly otherLinks: readonly PictureLink[];
}

/** In operations. */
const keepsLossFor = 12;

export function chooseSubjects(
  story: PictureStory,
  loads: LinkLoads,
  { size, isLive = false }: { readonly size: Size; readonly isLive?: boolean },
): PictureSubjects {
  const remark = findRemark(story);
  const about = remark.about ?? [];
  // On a live screen, further commands must not push the last lost write out at once.
  const lost = isLive
    ? story.operations
        .slice(-keepsLossFor)
        .filter(({ isLost }) => isLost)
        .slice(-1)
    : [];
  const operations = rankOperations(story, [...about, ...lost]);
  const boxed = chooseBoxed(story, size.columns, operations);
  const all = listPictureLinks(story, boxed, loads);
  const links =
    countLanes(all) < boxed.length
      ? all
      : all.filter(({ paint, rank }, i) => (paint !== 'dim' || rank < 0) && i < 6);
  const named = [remark.key, ...[...about, ...story.news.toReversed()].map(({ key }) => key)];
  const keys = [
    ...named.flatMap((name) => story.keys.find(({ key }) => key === name) ?? []),
    ...story.keys.filter(({ odd }) => odd.length > 0).slice(0, isLive ? undefined : 3),
    ...story.keys.filter(({ reason }) => isLive || reason !== 'found'),
  ];
  return {
    remark,
    operations,
    stressed: new Set([...story.news, ...about]),
    boxed,
    crowd: story.nodes.filter((node) => !boxed.includes(node)),
    keys: [...new Set(keys)],
    links,
    otherLinks: all.filter((link) => !links.includes(link)),
  };
}
