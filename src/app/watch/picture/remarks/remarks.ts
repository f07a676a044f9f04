import { listNotes } from '../../../../model/snapshot.ts';
import type { PictureStory } from '../story.ts';
import {
  tellCalm,
  tellDownOrCut,
  tellFinding,
  tellHeldBack,
  tellHint,
  tellSplitBrain,
  tellTakeover,
} from './of-nodes.ts';
import {
  tellConflict,
  tellFailure,
  tellLostWrite,
  tellOverwrite,
  tellQuorumRead,
  tellRepair,
  tellStaleRead,
  tellUnsteadyRead,
} from './of-operations.ts';
import { tellTrap, tellTrappedCommand } from './of-traps.ts';
import { tellDifference, tellDivergence, tellSiblings, tellStores } from './of-values.ts';
import type { Remark } from './phrases.ts';

/** A loss that the observation before has shown gives way to what has happened since. */
function hasOnlyOldLosses({ newLosses, operations }: PictureStory): boolean {
  return newLosses.length === 0 && operations.some(({ isLost }) => isLost);
}

/** The first rule that finds something gives the sentence. */
const rules: readonly ((story: PictureStory) => Remark | null)[] = [
  tellStores,
  tellSplitBrain,
  tellDivergence,
  // The crash of a user's program explains the commands that have failed since.
  (story) => (story.kind.engine.printsStatus ? tellFinding(story, 'bad') : null),
  tellHeldBack,
  tellOverwrite,
  tellRepair,
  tellStaleRead,
  tellUnsteadyRead,
  (story) =>
    hasOnlyOldLosses(story) ? (tellTrappedCommand(story) ?? tellFailure(story) ?? tellTakeover(story)) : null,
  tellConflict,
  tellLostWrite,
  tellTrappedCommand,
  tellFailure,
  tellTakeover,
  tellHint,
  (story) => tellFinding(story, 'bad'),
  tellQuorumRead,
  (story) =>
    tellDifference(
      story,
      story.keys.filter(({ reason }) => reason !== 'found'),
    ),
  tellSiblings,
  tellDownOrCut,
  (story) => tellFinding(story, 'caution'),
  tellTrap,
  (story) => tellDifference(story, story.keys),
];

/** Green means that nothing is lost, and nodes also agree after a loss. */
export function findRemark(story: PictureStory): Remark {
  const remark = applyRules(story);
  const hasLoss = listNotes(story.snapshot).some(({ topic }) => topic === 'lost-writes');
  return hasLoss && remark.level === 'good' ? { ...remark, level: 'caution' } : remark;
}

function applyRules(story: PictureStory): Remark {
  for (const rule of rules) {
    const remark = rule(story);
    if (remark !== null) return remark;
  }
  return tellCalm(story);
}
