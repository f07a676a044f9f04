import type { ErrorCode } from '../../control/errors/error-table.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Lost } from './contract.ts';

const lossCode: ErrorCode = 'write-lost';

/** The loss that the answer of a node reports, or null. */
export function lossIn(error: unknown): Lost | null {
  if (!(error instanceof ReplabError) || error.code !== lossCode) return null;
  const { node, token, forkedAt, perhaps } = error.facts;
  return {
    node: String(node),
    token: String(token),
    forkedAt: String(forkedAt),
    ...(perhaps === true && { perhaps }),
  };
}

/**
 * Adds the name of the session to errors whose texts depend on it. A session with a name replaces other versions than
 * one without.
 */
export function withSessionFacts(error: unknown, as: string | null): unknown {
  if (!(error instanceof ReplabError)) return error;
  if (error.code === 'too-many-siblings' || error.code === 'conflict')
    return new ReplabError(error.code, { ...error.facts, as });
  return error;
}
