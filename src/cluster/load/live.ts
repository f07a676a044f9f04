/**
 * The progress line of a running load, about once a second. Rate and latencies cover the time since the last line, and the
 * counts all of it:
 *
 *     l1  3s  950/s  p50 0.42ms  p99 12ms  2870 done, 4 refused, 17 stale
 */
import { createLiveAnomalies } from './live-anomalies.ts';
import { quantilesOf } from './quantiles.ts';
import { casMismatch, type Recorded } from './report.ts';

export interface Live {
  done(recorded: Recorded, atMs: number): void;
}

const everyMs = 1000;

/** `registers`: the workload writes each value once, so it is known at once which writes a read missed. */
export function createLive(id: () => string, registers: boolean, print: (line: string) => void): Live {
  const anomalies = registers ? createLiveAnomalies() : null;
  let sinceLastLine: Recorded[] = [];
  let lastLineMs = 0;
  const totals = { ops: 0, refused: 0, unknown: 0 };
  return {
    done(recorded, atMs) {
      sinceLastLine.push(recorded);
      anomalies?.done(recorded.operation, recorded.isRead);
      totals.ops += 1;
      if (recorded.operation.outcome === 'fail' && recorded.code !== casMismatch) totals.refused += 1;
      if (recorded.operation.outcome === 'info') totals.unknown += 1;
      if (atMs - lastLineMs < everyMs) return;

      const ok = sinceLastLine.filter(({ operation }) => operation.outcome === 'ok');
      const { p50, p99 } = quantilesOf(ok.map(({ tookMs }) => tookMs));
      const perS = Math.round((ok.length * 1000) / (atMs - lastLineMs));
      const errors = [
        countText(totals.refused, 'refused'),
        countText(totals.unknown, 'unknown'),
        countText(anomalies?.staleReads, 'stale'),
        countText(anomalies?.ownWritesMissing, 'own writes missing'),
      ].join('');
      print(
        `${id()}  ${(atMs / 1000).toFixed(0)}s  ${perS}/s  p50 ${msText(p50)}  p99 ${msText(p99)}  ${totals.ops} done${errors}`,
      );
      sinceLastLine = [];
      lastLineMs = atMs;
    },
  };
}

function countText(count: number | undefined, what: string): string {
  return count === undefined || count === 0 ? '' : `, ${count} ${what}`;
}

/** `0.42ms`, `12ms`; `-` for nothing. */
export function msText(ms: number | null): string {
  if (ms === null) return '-';
  return ms < 10 ? `${ms.toFixed(2)}ms` : `${Math.round(ms)}ms`;
}
