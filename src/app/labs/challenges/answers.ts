/** Says how a node has answered an operation. */
import { describeError } from '../../../cluster/control/errors/errors.ts';
import { casMismatch, wasServed, type Recorded } from '../../../cluster/load/report.ts';
import { errorCodes } from '../../../model/message-body.ts';

export function wasAnswered(recorded: Recorded): boolean {
  return wasServed(recorded) || recorded.code === 'program-refused';
}

export function hasErrorReply({ code }: Recorded): boolean {
  return code === 'program-refused' || code === 'program-unsure';
}

/** The program lacks this type of request, as a starter does, so a retry cannot succeed. */
export function isUnsupported({ error }: Recorded): boolean {
  return String(error?.facts.detail).startsWith(`error ${errorCodes.unsupported} `);
}

export function hasTimedOut({ code }: Recorded): boolean {
  return code === 'no-answer';
}

/** The error of an operation, as a clause. */
export function describeFailure({ error, code, operation }: Recorded): string {
  if (code === casMismatch) return `${operation.node} answered that the key did not have the old value`;
  return error === undefined
    ? 'the answer came later'
    : describeError(error)
        .what.replace(/\.$/, '')
        .replace(/^(?:The|Node) /, (word) => word.toLowerCase());
}
