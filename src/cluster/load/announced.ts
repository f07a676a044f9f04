/**
 * Runs a load that is registered with the cluster's supervisor. The supervisor gives it an id such as `l1`, logs events for its
 * beginning and its result, and passes `replab load stop l1` on to it. The final report is stored beside the load's history.
 */
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { ReplabError, toReplabError } from '../control/errors/errors.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import type { Facts } from '../control/message.ts';
import { paths } from '../state/state-dir.ts';
import type { LoadReport } from './report.ts';
import { runLoad, type LoadRunOptions } from './run.ts';
import { replaceJsonFile } from '../state/cluster-record.ts';

/** A load's report, as it is stored. */
export interface LoadDocument extends LoadReport {
  readonly schema: 'replab.load/1';
  readonly cluster: string;
}

export interface Announced {
  readonly document: LoadDocument;
  /** The number of the event that records its end. In the background, that event comes later. */
  readonly event: number;
}

export interface AnnouncedOptions extends Omit<LoadRunOptions, 'id' | 'startTMs' | 'interrupted'> {
  onBegin?(id: string, event: number): void;
}

interface Begun {
  readonly id: string;
  readonly event: number;
  readonly tMs: number;
}

/** The connection `cluster` must stay open when `signal` aborts, because the end of an interrupted load is recorded too. */
export async function runAnnounced(
  cluster: ClusterConnection,
  plan: LoadPlan,
  { onBegin, signal, ...options }: AnnouncedOptions,
): Promise<Announced> {
  const begun = Promise.withResolvers<Begun>();
  const stopped = new AbortController();
  // This request stays open while the load runs. Its first item has the id, and a later one may ask the load to stop.
  const registration = cluster.request(
    'load',
    { plan, pid: process.pid },
    { onItem: (item) => ('stop' in item ? stopped.abort() : begun.resolve(item)) },
  );

  // If the request ends first, the cluster has ended. The load then throws, because another cluster may use the directory.
  const clusterEnds: ReplabError[] = [];
  const onClusterEnd = (error: unknown): void => {
    clusterEnds.push(toReplabError(error));
    stopped.abort();
    begun.reject(error);
  };
  registration.then(() => onClusterEnd(new ReplabError('stopping', { cluster: cluster.name })), onClusterEnd);

  const { id, event: began, tMs } = await begun.promise;
  onBegin?.(id, began);
  const stopSignal = AbortSignal.any([signal, stopped.signal]);
  const report = await runLoad(cluster, plan, {
    ...options,
    signal: stopSignal,
    interrupted: signal,
    id,
    startTMs: tMs,
  });
  const [clusterEnd] = clusterEnds;
  if (clusterEnd !== undefined) throw clusterEnd;

  // The report is written before the end is announced, so that a command that waits for the end finds it.
  const document: LoadDocument = { schema: 'replab.load/1', cluster: cluster.name, ...report };
  replaceJsonFile(paths.loadReport(cluster.dir, id), document);
  const { event } = await cluster.request('load-end', { id, figures: figuresOf(report) });
  return { document, event };
}

function figuresOf(report: LoadReport): Facts {
  return {
    ops: report.ops,
    ok: report.ok,
    refused: report.refused,
    unknown: report.unknown,
    tookMs: report.tookMs,
    okPerS: report.okPerS,
    readP50Ms: report.reads.latencyMs.p50,
    writeP50Ms: report.writes.latencyMs.p50,
    staleReads: report.staleReads,
    ...(report.limit !== null && { limit: report.limit }),
  };
}
