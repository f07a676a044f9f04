/**
 * The figures of a load that show what a fault has cost: the downtime, the failovers, and the latency before the first fault.
 * That latency is the price of a setting while all is well, such as the round trip for which `--sync 1` waits.
 */
import { isFaultStart, type ClusterEvent } from '../../model/event.ts';
import { endsProcess } from '../../model/node-states.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { regionOfClient, type LoadPlan } from '../control/load-plan.ts';
import { compareGaps, measureWriteGap, type WriteGap } from './write-gap.ts';
import { quantilesOf, type Quantiles } from './quantiles.ts';
import type { Recorded } from './report.ts';

export interface FaultFigures {
  /** For all clients together; null if they made too few writes. */
  readonly downtime: WriteGap | null;
  /** For the region whose clients had the longest downtime; null unless the clients are in several regions. */
  readonly regionDowntime: (WriteGap & { readonly region: string }) | null;
  /** Failed writes that began outside the longest gap of their region, as when only some keys are unavailable. */
  readonly failedOutsideGap: number | null;
  /** The latencies before the first fault. They leave out the operations that had to open a connection. */
  readonly beforeFault: Readonly<Record<'reads' | 'writes', Quantiles & { readonly count: number }>> | null;
  /** How often a node became a leader while the clients ran. */
  readonly failovers: number | null;
}

/** All times are on the clock of the load's history. */
export interface LoadOutcome {
  readonly plan: LoadPlan;
  readonly recorded: readonly Recorded[];
  /** The lines of the acknowledged writes that are known to be lost. */
  readonly lostLines: ReadonlySet<number>;
  readonly events: readonly ClusterEvent[];
  /** When the clients began. */
  readonly startMs: number;
}

export function measureFaults({ plan, recorded, lostLines, events, startMs }: LoadOutcome): FaultFigures {
  // The clients end with the last operation that they begin. The wait for its timeout is no downtime.
  const endMs = recorded.reduce((latest, { operation }) => Math.max(latest, operation.startMs!), startMs);
  // An edit at a deposed leader can survive because a later edit has copied it, although the cluster was down.
  const writes = recorded.filter(({ isRead, isEdit }) => !isRead && !isEdit);
  const survives = ({ outcome, line }: Operation): boolean => outcome === 'ok' && !lostLines.has(line);
  const measure = (some: readonly Recorded[]): WriteGap | null =>
    measureWriteGap(
      some.map(({ operation }) => operation),
      survives,
      { startMs, endMs },
    );

  const { regions = [] } = plan;
  const downtime = measure(writes);
  const gaps = new Map<string | null, WriteGap | null>(
    regions.map((region) => [
      region,
      measure(writes.filter(({ client }) => regionOfClient(plan, client) === region)),
    ]),
  );
  const byRegion = [...gaps].flatMap(([region, gap]) => (gap === null ? [] : [{ ...gap, region: region! }]));

  const failedOutside = writes.filter((write) => {
    const { outcome, startMs: beganMs } = write.operation;
    const { fromMs = 0, ms = 0 } = gaps.get(regionOfClient(plan, write.client)) ?? downtime ?? {};
    return outcome !== 'ok' && (beganMs! < fromMs || beganMs! > fromMs + ms + 1);
  });

  const healthy = listHealthy(recorded, events.find(isFault)?.tMs ?? Infinity);
  const summarize = (ofReads: boolean): Quantiles & { readonly count: number } => {
    const latencies = healthy.filter(({ isRead }) => isRead === ofReads).map(({ tookMs }) => tookMs);
    return { ...quantilesOf(latencies), count: latencies.length };
  };

  return {
    downtime,
    regionDowntime: byRegion.toSorted(compareGaps)[0] ?? null,
    failedOutsideGap: failedOutside.length,
    beforeFault: { reads: summarize(true), writes: summarize(false) },
    failovers: events.filter(({ name, tMs }) => name === 'promoted' && tMs <= endMs).length,
  };
}

function isFault(event: ClusterEvent): boolean {
  return isFaultStart(event) || endsProcess(event) || event.name === 'paused' || event.name === 'promote';
}

/** The acknowledged operations that ended before `faultMs`, except the first of each client at each node. */
function listHealthy(recorded: readonly Recorded[], faultMs: number): readonly Recorded[] {
  const connections = new Set<string>();
  const healthy: Recorded[] = [];
  for (const result of recorded) {
    const { outcome, endMs, node } = result.operation;
    if (outcome !== 'ok' || endMs! >= faultMs) continue;
    const connection = `${result.client} ${node}`;
    if (connections.has(connection)) healthy.push(result);
    connections.add(connection);
  }
  return healthy;
}
