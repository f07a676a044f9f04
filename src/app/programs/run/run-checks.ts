/** Finds why a run does not pass although its command has exited with 0: for example, no test used the cluster. */
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { countOpened } from '../../../model/address.ts';
import type { CheckName, ProgramHost } from '../host.ts';
import type { ProgramSummary } from './summary.ts';

export interface FailedCheck {
  readonly check: CheckName;
  readonly exit: ExitCode;
  /** What was found, and how to mend or accept it. */
  readonly sentence: string;
}

interface PassedRun {
  /** One for each store. Null if the cluster could not give it. */
  readonly summaries: readonly (ProgramSummary | null)[];
  readonly hasCalledReplab: boolean;
}

/** The most severe comes first. */
export function findFailedChecks(host: ProgramHost, run: PassedRun): readonly FailedCheck[] {
  const failed: FailedCheck[] = [];
  const add = (check: CheckName, exit: ExitCode, finding: string, fix: string): void => {
    if (host.isChecked(check))
      failed.push({ check, exit, sentence: `${finding}. ${fix}, or pass \`--check no-${check}\`.` });
  };

  const isConnected = run.summaries.some(
    (summary) => summary !== null && countOpened(summary.connections) > 0,
  );
  if (run.summaries.includes(null))
    add(
      'unused-cluster',
      exitCodes.inconclusive,
      'Not decided: the cluster gave no summary',
      'Leave it up until the command ends',
    );
  else if (!isConnected && !run.hasCalledReplab)
    add(
      'unused-cluster',
      exitCodes.inconclusive,
      'Not decided: nothing used the cluster',
      "Map the program's variables with `env`",
    );
  return failed;
}
