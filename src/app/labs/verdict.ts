import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import { findObstacle } from '../cli/obstacle.ts';

/** The result of a command, a question or a whole lab. */
export type LabVerdict = (typeof order)[number];

/**
 * From best to worst. `not-run`: the machine failed, for example with a full disk. `broken`: replab itself failed, or left
 * something behind.
 */
const order = ['passed', 'inconclusive', 'not-run', 'failed', 'mistake', 'broken', 'interrupted'] as const;

export const exitOf = {
  passed: exitCodes.ok,
  inconclusive: exitCodes.inconclusive,
  'not-run': exitCodes.refused,
  failed: exitCodes.violated,
  mistake: exitCodes.usage,
  broken: exitCodes.internal,
  interrupted: exitCodes.interrupted,
} as const satisfies Record<LabVerdict, number>;

export function worst(verdicts: readonly LabVerdict[]): LabVerdict {
  return verdicts.reduce<LabVerdict>((a, b) => (order.indexOf(b) > order.indexOf(a) ? b : a), 'passed');
}

/** Translates the result of a lab's command. `!` turns only a real failure into a pass, because no other proves anything. */
export function verdictOfExit(exit: number, negated: boolean, document: object | null = null): LabVerdict {
  const obstacle = findObstacle(exit, document, negated);
  if (obstacle !== null) return obstacle === 'machine' ? 'not-run' : 'mistake';
  if (exit === exitCodes.internal) return 'broken';
  if (exit === exitCodes.interrupted || exit === exitCodes.terminated) return 'interrupted';
  if (exit === exitCodes.inconclusive) return 'inconclusive';
  return (exit === exitCodes.ok) === negated ? 'failed' : 'passed';
}
