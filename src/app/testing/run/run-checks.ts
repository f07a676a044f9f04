/** Finds why a run does not pass although its command has exited with 0: for example, no test used the cluster. */
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { capitalize, count } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import { isChecked, type CheckName, type CheckValues } from '../../commands/clusters/check-option.ts';
import { titleStore } from '../stores/store-names.ts';
import type { ProgramSummary } from './summary.ts';
import { describeMiss } from './traps-text.ts';

export interface FailedCheck {
  readonly check: CheckName;
  readonly exit: ExitCode;
  /** What was found, such as `not decided: nothing used the cluster`. */
  readonly text: string;
  /** What was found, and how to mend or accept it. */
  readonly sentence: string;
}

interface PassedRun {
  /** One for each store. Null if the cluster could not give it. */
  readonly summaries: readonly (ProgramSummary | null)[];
  readonly hasCalledReplab: boolean;
  /** How the server of `--serve` has crashed; null if it is up, or there is none. */
  readonly crash: string | null;
}

/** The most severe comes first. */
export function findFailedChecks(
  stores: readonly string[],
  options: CheckValues,
  run: PassedRun,
): readonly FailedCheck[] {
  const failed: FailedCheck[] = [];
  const add = (check: CheckName, exit: ExitCode, finding: string, fix: string): void => {
    const text = `${exit === exitCodes.violated ? 'failed' : 'not decided'}: ${finding}`;
    const sentence = `${capitalize(text)}. ${fix}, or pass \`--check no-${check}\`.`;
    if (isChecked(options, check)) failed.push({ check, exit, text, sentence });
  };

  if (run.crash !== null)
    add('server-crash', exitCodes.violated, run.crash, 'Mend the cause, which its output shows');

  const isConnected = run.summaries.some(
    (summary) => summary !== null && countOpened(summary.connections) > 0,
  );
  if (run.summaries.includes(null))
    add(
      'unused-cluster',
      exitCodes.inconclusive,
      'the cluster gave no summary',
      'Leave it up until the command ends',
    );
  else if (!isConnected && !run.hasCalledReplab)
    add(
      'unused-cluster',
      exitCodes.inconclusive,
      'nothing used the cluster',
      "Map the program's variables with `env`",
    );

  const [unfired, ...moreUnfired] = listUnfiredTraps(stores, run);
  if (unfired !== undefined)
    add(
      'unfired-traps',
      exitCodes.inconclusive,
      `${unfired}${moreUnfired.length > 0 ? `, like ${count(moreUnfired.length, 'other trap')}` : ''}`,
      'Arm a trap before a commit that it matches',
    );
  return failed;
}

/** A trap that `heal` or `reset` has removed counts too, because a suite resets between its tests. */
function listUnfiredTraps(stores: readonly string[], { summaries }: PassedRun): readonly string[] {
  return summaries.flatMap((summary, storeIndex) => {
    if (summary === null) return [];
    const where = storeIndex === 0 ? '' : ` on ${titleStore(stores[storeIndex]!)}`;
    return summary.traps
      .filter(({ hit }) => hit === null)
      .map(({ id, text }) => `${id} (${text})${where} ${describeMiss(summary)}`);
  });
}
