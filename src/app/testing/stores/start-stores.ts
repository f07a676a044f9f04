/**
 * Starts the databases (*stores*) of a user's program: a main one, and with `--with` a second. For example,
 * `replab run -c shop --engine postgres --with redis` starts the clusters shop and shop-redis side by side.
 * If one fails to start, the other is removed too.
 */
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { nameSecondCluster } from '../../commands/clusters/second-store.ts';
import type { Context } from '../../cli/command.ts';
import { withCluster } from '../../commands/shared/with-cluster.ts';
import { endStarted, startCluster, type StartedCluster } from '../../commands/clusters/start-cluster.ts';
import { startOptions, type StartValues } from '../../commands/clusters/up-options.ts';

/** A leader and a follower are enough for REDIS_REPLICA_URL and for a failover. */
const secondNodes = 2;

/** The main store comes first. */
export async function startStores(
  context: Context,
  name: string,
  options: StartValues & { readonly with: string | null },
): Promise<readonly StartedCluster[]> {
  if (options.with === null) return [await startCluster(context, name, options, true)];
  const secondName = nameSecondCluster(name);
  refuseHalfPair(context, [name, secondName]);

  // The first start that fails aborts the other. Only the main store shows progress, and its `--setup` waits for the second.
  const failure = new AbortController();
  const signal = AbortSignal.any([context.signal, failure.signal]);
  const quiet = { ...context, signal, cluster: secondName, progress() {} };
  const second = startCluster(quiet, secondName, listSecondOptions(options.with, options), true);
  const awaitSecond = (): Promise<string> => second.then(() => secondName);
  const starts = [startCluster({ ...context, signal }, name, { ...options, awaitSecond }, true), second];
  for (const start of starts) start.catch((error: unknown) => failure.abort(error));

  try {
    const started = await awaitAll(starts);
    // `--setup` and the server of `--keep-server` may have written to the second store too, and `reset` must keep that data.
    if ((options.setup !== null || options.isResetOften === true) && !started[1]!.kept) {
      const { saveBaseline } = await import('../../commands/clusters/make-baseline.ts');
      await withCluster(quiet, (cluster) => saveBaseline(quiet, cluster));
    }
    return started;
  } catch (error) {
    await Promise.allSettled(starts.map(async (start) => endStarted(context, await start)));
    throw failure.signal.aborted ? failure.signal.reason : error;
  }
}

function refuseHalfPair({ root }: Context, pair: readonly string[]): void {
  const existing = pair.filter((cluster) => readRecord(clusterDir(root, cluster)).type === 'record');
  if (existing.length !== 1) return;
  const lone = existing[0]!;
  throw usageError(
    'run',
    `The cluster ${lone} exists, but the other store of its pair does not. Give -c a new name, or run \`replab down -c ${lone}\`.`,
  );
}

/** The options of `up` belong to the main store, so the second has their defaults. */
function listSecondOptions(engine: string, { recording }: StartValues): StartValues {
  const defaults = Object.entries(startOptions).map(([name, option]) => [name, option.parse(undefined)]);
  return { ...(Object.fromEntries(defaults) as StartValues), engine, nodes: secondNodes, recording };
}
