import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ExpressionError } from '../../../cluster/client/expectation/ast.ts';
import {
  compileExpectation,
  type Beside,
  type Expectation,
} from '../../../cluster/client/expectation/expectation.ts';
import type { ExpectationVerdict } from '../../../cluster/client/expectation/judge.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { ModeFields } from '../../../replication/status/observer.ts';

/**
 * The result of an expectation. This file is separate from the command, so that the command can be declared without
 * loading JSONata.
 */
export interface JudgedExpectation {
  readonly verdict: ExpectationVerdict;
  /** Null: no cluster was asked. */
  readonly round: number | null;
  readonly rounds: number;
  readonly waitedMs: number;
}

export async function judgeExpectation(
  expectation: Expectation,
  cluster: ClusterConnection | null,
  withinMs: number,
): Promise<JudgedExpectation> {
  if (cluster === null)
    return { verdict: await expectation.judge(null), round: null, rounds: 0, waitedMs: 0 };
  let verdict: ExpectationVerdict | null = null;
  const { snapshot, rounds, waitedMs } = await waitFor(
    cluster.freshSnapshot,
    async (seen) => {
      verdict = await expectation.judge(seen);
      return verdict.truth === true ? null : 'not true';
    },
    withinMs,
  );
  return { verdict: verdict!, round: snapshot.seq, rounds, waitedMs };
}

/** `mode`: the mode of the cluster; null without a cluster. */
export function compile(
  expression: string,
  beside: Beside,
  mode: string | null,
  fields?: ModeFields,
): Expectation {
  try {
    return compileExpectation(expression, beside, mode, fields);
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    throw usageError('expect', `The expression is not valid: ${error.message}.`);
  }
}
