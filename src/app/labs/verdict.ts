import { exitCodes } from '../../cluster/control/errors/exit-codes.ts';
import type { LineVerdict } from '../cli/obstacle.ts';

/** The result of a command, a question or a whole lab. */
export type LabVerdict = LineVerdict;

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
