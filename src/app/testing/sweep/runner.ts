import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { CommitList } from '../../../model/commit.ts';
import type { Dataset } from '../../../model/dataset.ts';
import type { RunStatements, TracedRun } from './traces/traced-run.ts';
import type { CapturedRun } from '../program/captured-run.ts';
import { awaitQuiet, viewTraces } from './quiet.ts';
import type { SweptProgram } from './swept-program.ts';
import { traceStores, type SnapshotSetting } from './tracing.ts';

/** Its own lists are those of all stores, one after the other. */
export interface WatchedRun extends RunStatements, CommitList {
  readonly program: CapturedRun;
  /** One for each store. */
  readonly traces: readonly TracedRun[];
  /** The data of each store after the server's startup, if `RunSetting` asks for them. Null: they were unreadable. */
  readonly dataAfterStartup: readonly (Dataset | null)[] | undefined;
  /** The time from the trap to the end of the command; 0 if no trap has fired before that. */
  readonly msAfterTrap: number;
}

export interface RunSetting extends SnapshotSetting {
  readonly limitMs: number | null;
  /** The longest delay of a slow trap. */
  readonly delayMs?: number;
  readonly readsDataAfterStartup?: boolean;
  /** The run has a slow trap and a server, which may still wait for the delayed commit when the command ends. */
  readonly mayOutlastCommand?: boolean;
  /** Replaces the user's command. */
  readonly argv?: readonly string[];
}

/** The traces of one store in the two clean runs. */
export function pickTraces(
  clean: readonly WatchedRun[],
  storeIndex: number,
): readonly [TracedRun, TracedRun] {
  return [clean[0]!.traces[storeIndex]!, clean[1]!.traces[storeIndex]!];
}

/** Runs a program on the present data of its stores, under a trace of each. */
export async function runTraced(
  clusters: readonly ClusterConnection[],
  swept: SweptProgram,
  setting: RunSetting,
): Promise<WatchedRun> {
  const marksCommand = swept.startsServer && swept.startup.mayCommit;
  let commandAt: readonly number[] | undefined;
  let dataAfterStartup: WatchedRun['dataAfterStartup'];
  let trapMs = Infinity;
  let commandEndMs: number | undefined;

  const traced = await traceStores(clusters, setting, swept.setting.signal, (tracing) => {
    const { signal, trapFired } = tracing;
    trapFired.addEventListener('abort', () => (trapMs = performance.now()));
    const awaitStartup = async (): Promise<void> => {
      await swept.startup.awaitEnd(clusters, signal);
      if (setting.readsDataAfterStartup === true) dataAfterStartup = await tracing.readData();
      commandAt = (await viewTraces(clusters)).map(({ steps }) => steps);
    };
    // A server may write in the background, or retry after its client has given up. That belongs to this run.
    const awaitDelay = async (): Promise<void> => {
      commandEndMs = performance.now();
      if ((await viewTraces(clusters)).some(({ isDelaying }) => isDelaying))
        await awaitQuiet(clusters, signal);
    };

    const hooks = {
      trapFired,
      delayMs: setting.delayMs,
      beforeProgram: marksCommand ? awaitStartup : undefined,
      afterProgram: setting.mayOutlastCommand === true ? awaitDelay : undefined,
    };
    return swept.run(setting.limitMs, signal, hooks, setting.argv);
  });
  const msAfterTrap = Math.max(0, (commandEndMs ?? performance.now()) - trapMs);

  // If the server did not become ready, the whole trace belongs to its startup.
  const traces = marksCommand
    ? traced.traces.map((trace, at) => ({ ...trace, commandAt: commandAt?.[at] ?? trace.steps.length }))
    : traced.traces;
  return {
    program: traced.value,
    traces,
    dataAfterStartup,
    msAfterTrap,
    steps: traces.flatMap(({ steps }) => steps),
    commits: traces.flatMap(({ commits }) => commits),
    unlisted: traces.reduce((sum, { unlisted }) => sum + unlisted, 0),
    unread: traces.flatMap(({ unread }) => unread),
  };
}
