import type { ClusterConnection } from '../../../../cluster/client/cluster-connection.ts';
import { readRecordedEvents } from '../../../../cluster/recording/read-events.ts';
import { listFaultRanges } from '../../../report/spans.ts';
import type { Context } from '../../command.ts';
import type { Style } from '../../style.ts';

/** What a program went through. */
export interface RunSummary {
  readonly faults: readonly string[];
}

/** `afterEvent` is the last event before the program began. */
export async function summarizeRun(
  _context: Context,
  cluster: ClusterConnection,
  afterEvent: number,
): Promise<RunSummary> {
  const events = readRecordedEvents(cluster.dir, []);
  const fromMs = events.find(({ seq }) => seq === afterEvent)?.tMs ?? 0;
  const ranges = listFaultRanges({ events, endMs: Infinity }).filter(({ toMs }) => toMs > fromMs);
  return { faults: ranges.map(({ text }) => text) };
}

export function describeRun({ faults }: RunSummary, style: Style): string {
  return `${style.bold('faults on links')}  ${faults.join(', ') || 'none'}`;
}
