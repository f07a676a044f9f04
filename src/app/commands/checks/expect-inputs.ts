import * as v from 'valibot';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { Beside } from '../../../cluster/client/expectation/expectation.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { readSaved } from '../../../cluster/state/saved-results.ts';
import { checkJsonDepth } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import type { Context } from '../../cli/command.ts';
import { nameInput, readText, warnOfRepeatedField } from '../../../cluster/user-files/input.ts';
import { jsonObject } from '../../../cluster/control/json-schemas.ts';
import { openClusterOf } from '../shared/with-cluster.ts';

/** The inputs of an expectation: a cluster, its saved results, and the document `last`. */
export interface Inputs {
  /** Null if no cluster is up. That is allowed only if there is a document from `--from`. */
  readonly cluster: ClusterConnection | null;
  readonly beside: Beside;
}

/** `from`: a file, `-` for standard input, or null. An expectation can use the document in it as `last`. */
export async function openInputs(context: Context, from: string | null): Promise<Inputs> {
  const given = from === null ? null : await readDocument(context, from);
  const cluster = given === null ? await openClusterOf(context) : await openOrNull(context);
  const last = given ?? context.last;
  const saved = cluster === null ? {} : readSaved(cluster.dir);
  return { cluster, beside: { ...saved, ...(last === null ? {} : { last }) } };
}

/**
 * With `--from`, a cluster must be up only if the user names it: `replab down --json | replab expect --from -
 * 'last.changed'`.
 */
async function openOrNull(context: Context): Promise<ClusterConnection | null> {
  try {
    return await openClusterOf(context);
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'no-cluster') return null;
    throw error;
  }
}

/** A document without an exit code comes from a command that succeeded. */
async function readDocument(context: Context, from: string): Promise<object> {
  const text = await readText(context, from, inputLimits.document);
  const source = nameInput(from);
  checkJsonDepth(text, source);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw usageError(
      'expect',
      `${source} is not one JSON document; --from reads the output of a command with --json.`,
    );
  }
  if (!v.is(jsonObject, value))
    throw usageError(
      'expect',
      `${source} does not contain a JSON object; --from reads the output of a command with --json.`,
    );
  warnOfRepeatedField(context, source, text, value);
  return { exit: 0, outcome: 'ok', ...value };
}
