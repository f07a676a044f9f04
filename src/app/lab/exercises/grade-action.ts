import type { DocumentResult, LabAsked } from '../../commands/command.ts';
import { labNames } from '../../commands/lab-names.ts';
import type { LabAid } from '../aid.ts';
import { gradeFiles, type GradingOptions } from './grade.ts';
import { describeGrades } from './grade-table.ts';

/** Runs `lab grade`. Throws ReplabError. */
export async function runGradeAction(
  { names, dir, jobs, csv }: LabAsked,
  aid: LabAid,
  labs: Pick<GradingOptions, 'settingsOf' | 'open'>,
): Promise<DocumentResult> {
  // A mistyped folder is one error, and not a row for each file.
  if (dir !== null) labNames(dir);
  const progress = aid.progress();
  const onProgress = (done: number, all: number): void => progress.say(`graded ${done} of ${all}`);
  const graded = await gradeFiles(names, { ...labs, dir, jobs, onProgress }).finally(() => progress.end());
  return describeGrades(graded, csv, aid.width);
}
