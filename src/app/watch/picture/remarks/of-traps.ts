import type { ParamsOf } from '../../../../faults/fault.ts';
import { paramsOf } from '../../../../faults/faults.ts';
import type { TrapEffect } from '../../../../model/commit.ts';
import type { FaultView } from '../../../../model/snapshot.ts';
import { shortenStatement } from '../../../../model/trap-words.ts';
import type { SeenOperation } from '../../observe/observation.ts';
import type { PictureStory } from '../story.ts';
import { showText } from '../words.ts';
import { nameSeenKey, nameWho, quoteWritten, type Remark } from './phrases.ts';

interface EffectWords {
  readonly will: string;
  did(node: string, statement: string, who: string): string;
}

const effectWords: Readonly<Record<TrapEffect, EffectWords>> = {
  'lose-request': {
    will: 'will not reach its node',
    did: (node, statement, who) =>
      `Lost request: ${node} did not commit ${statement}, and ${who} saw only a broken connection.`,
  },
  'lose-reply': {
    will: 'will succeed, but its reply will be lost',
    did: (node, statement, who) =>
      `Lost reply: ${node} committed ${statement}, but ${who} saw only a broken connection.`,
  },
  hang: {
    will: 'will succeed, but no reply will come',
    did: (node, statement, who) => `No reply: ${node} committed ${statement}, but ${who} heard nothing.`,
  },
};

/** The client of the last command cannot know its outcome. The picture can, if a trap has hit it. */
export function tellTrappedCommand(story: PictureStory): Remark | null {
  const last = story.news.at(-1);
  if (last?.answer?.outcome !== 'info' || last.key === null) return null;
  const fault = story.firedTraps.findLast(({ trap }) => trap!.fired!.statement.includes(last.key!));
  // Without an earlier observation, the trap may have hit an older command.
  const isOnlyOne =
    story.operations.filter(({ answer }) => answer?.outcome === 'info').length <= story.firedTraps.length;
  if (fault === undefined || !(story.hasBefore || isOnlyOne)) return null;
  const remark = tellHit(fault, story, last);
  return remark && { ...remark, about: [last], key: last.key };
}

export function tellTrap(story: PictureStory): Remark | null {
  const armed = story.snapshot.faults.findLast(({ trap }) => trap?.fired === null);
  const fired = story.firedTraps.at(-1);
  if (fired !== undefined && fired.sinceMs >= (armed?.sinceMs ?? 0)) return tellHit(fired, story);
  const params = armed && readTrap(armed, story);
  if (!params) return null;
  const left = params.nth - armed.trap!.passed;
  const which = params.match === null ? '' : ` that matches "${showText(params.match, 30, story)}"`;
  const when = left > 1 ? `after ${left - 1} more, ` : '';
  return {
    level: 'caution',
    text: `A trap is armed: ${when}a program's next commit${which} ${effectWords[params.effect].will}.`,
  };
}

/** A command of replab is named as its row shows it, and not as the node got it. */
function tellHit(fault: FaultView, story: PictureStory, command?: SeenOperation): Remark | null {
  const { node, statement } = fault.trap!.fired!;
  const params = readTrap(fault, story);
  const [who, shown] =
    command === undefined
      ? ['the client', `"${showText(shortenStatement(statement), 60, story)}"`]
      : [
          command.client === null ? 'the client' : nameWho(command, story),
          `${quoteWritten(command, story)} for ${nameSeenKey(command, story)}`,
        ];
  return params && { level: 'caution', text: effectWords[params.effect].did(node, shown, who) };
}

function readTrap(fault: FaultView, { snapshot }: PictureStory): ParamsOf<'trap'> | null {
  const params = paramsOf(fault, snapshot);
  return params?.kind === 'trap' ? params : null;
}
