import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';

/** The result of a command, a question or a whole lab. */
export type LabVerdict = 'passed' | 'failed' | 'inconclusive' | 'mistake' | 'broken' | 'interrupted';

/** From best to worst. `broken`: replab itself failed, or left something behind. */
const order: readonly LabVerdict[] = ['passed', 'inconclusive', 'failed', 'mistake', 'broken', 'interrupted'];

export const exitOf = {
  passed: exitCodes.ok,
  inconclusive: exitCodes.inconclusive,
  failed: exitCodes.violated,
  mistake: exitCodes.usage,
  broken: exitCodes.internal,
  interrupted: exitCodes.interrupted,
} as const satisfies Record<LabVerdict, number>;

export function worst(verdicts: readonly LabVerdict[]): LabVerdict {
  return verdicts.reduce<LabVerdict>((a, b) => (order.indexOf(b) > order.indexOf(a) ? b : a), 'passed');
}

/**
 * Translates the exit code of a lab's command. An invalid command line is a mistake in the lab, and an undecided
 * result is inconclusive. This is also so after `!`, because such a failure proves nothing.
 */
export function verdictOfExit(exit: number, negated: boolean): LabVerdict {
  if (exit === exitCodes.internal) return 'broken';
  if (exit === exitCodes.interrupted || exit === exitCodes.terminated) return 'interrupted';
  if (exit === exitCodes.usage) return 'mistake';
  if (exit === exitCodes.inconclusive) return 'inconclusive';
  return (exit === exitCodes.ok) === negated ? 'failed' : 'passed';
}
