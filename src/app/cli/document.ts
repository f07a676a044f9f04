import type { DocumentResult } from './command.ts';
import { describeError, exitCodeOf, type ReplabError } from '../../cluster/control/errors/errors.ts';
import {
  exitCodes,
  outcomeOf,
  type ExitCode,
  type OutcomeName,
} from '../../cluster/control/errors/exit-codes.ts';
import type { Facts } from '../../cluster/control/message.ts';

/** The result of a command line as one JSON document, with its exit code. */
export interface ResultDocument {
  readonly schema: string;
  readonly exit: number;
  /** `failed`: a program of the user has failed. */
  readonly outcome: OutcomeName | 'failed';
  readonly [field: string]: unknown;
}

export function documentOf({ json, exit = exitCodes.ok, programExit = 0 }: DocumentResult): ResultDocument {
  if (programExit !== 0) return { ...json, exit: programExit, outcome: 'failed' };
  return { ...json, exit, outcome: outcomeOf(exit) };
}

/** The items of a stream as one document, to save it or to pass it on. */
export function itemsDocument(items: readonly unknown[], exit: ExitCode): ResultDocument {
  return { schema: 'replab.items/1', items, exit, outcome: outcomeOf(exit) };
}

export function errorDocumentOf(error: ReplabError): ResultDocument {
  const { code, definite, what, why, fix } = describeError(error);
  const exit = exitCodeOf(error);
  return {
    schema: 'replab.error/1',
    error: { code, definite, what, why, fix, facts: error.facts as Facts },
    exit,
    outcome: outcomeOf(exit),
  };
}
