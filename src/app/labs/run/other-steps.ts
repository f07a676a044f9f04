import {
  describeError,
  summarizeError,
  toReplabError,
  hasErrorCode,
} from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { isMachineError } from '../../cli/obstacle.ts';
import type { BlockMark, CommandLine } from '../lab.ts';
import type { LabStep } from './lab-run.ts';

/** The fields that all of these steps share. */
export const noStep = {
  kind: 'command',
  line: 1,
  comment: null,
  mark: null,
  exit: null,
  event: null,
  ms: 0,
  document: null,
} as const satisfies Partial<LabStep>;

/** The step for an error that ended a lab: a mistake in the lab, a failure of the machine, or a bug in replab. */
export function errorStep(thrown: unknown): LabStep {
  const error = toReplabError(thrown);
  const line = hasErrorCode(error, 'bad-lab', 'bad-history', 'sql-error') ? error.facts.line : null;
  const isMistake = error.code === 'bad-lab';
  return {
    ...noStep,
    kind: 'error',
    line: typeof line === 'number' ? line : 1,
    text: isMistake ? 'this line' : error.code,
    verdict: isMistake ? 'mistake' : isMachineError(error) ? 'not-run' : 'broken',
    said: isMistake ? describeError(error).why : summarizeError(error),
  };
}

/** The step for a check whose result was never saved, so it neither passes nor fails. */
export function unkeptStep({ line, text, comment }: CommandLine, mark: BlockMark, name: string): LabStep {
  const said =
    `Only the fix saves "${name}", and the fix was left out. ` +
    'Let the first check after the fix use a result that exists without the fix too.';
  return {
    ...noStep,
    line,
    text,
    comment,
    mark,
    verdict: 'inconclusive',
    exit: exitCodes.inconclusive,
    said,
  };
}
