import type { CommandResult, Context } from '../../cli/command.ts';
import { isForReader, type LabAsked } from '../asked.ts';
import { isLabFolder } from '../catalogue.ts';
import { labAid } from '../lab-aid.ts';
import { runLabAction } from '../labs.ts';

/** Chooses how `lab` runs: on screens for a reader at a terminal, and otherwise in lines, as in CI. */
export async function runAsked(asked: LabAsked, context: Context): Promise<CommandResult> {
  const aid = labAid(context);
  const wantsLesson =
    asked.action === 'next' || (isForReader(asked) && !isLabFolder(asked.dir, asked.names[0]!));
  const hasReader = aid.isInteractive && context.terminal.allowsScreen;
  if (!wantsLesson || !hasReader) return await runLabAction(asked, context, aid);
  if (asked.engines.length > 1) return await runLabAction(asked, context, { ...aid, asksQuestions: true });

  const { followCourse } = await import('../course/follow-course.ts');
  return await followCourse(asked, context, aid);
}
