import { readFileSync } from 'node:fs';
import type { RecordingFacts } from '../../state/recording-facts.ts';
import { manualHistory, paths } from '../../state/state-dir.ts';
import { readMachineMs } from '../../../node/process/recording/recording-clock.ts';
import { readLastAxisMs } from './event-log.ts';
import { tryOr } from '../../../lib/try-or.ts';
import packageJson from '../../../../package.json' with { type: 'json' };

/** A larger difference between the two clocks shows that the machine has restarted or slept, or has another date. */
const driftMs = 1000;

/** A cluster of f0f1354 has no axis, but its history of single commands goes on, and so must the times in it. */
function readManualHistoryMs(dir: string): number {
  const text = tryOr(() => readFileSync(paths.history(dir, manualHistory), 'utf8'), '');
  const times = text.match(/(?<="time":)\d+(?=\}$)/gm);
  return Math.ceil(Number(times?.at(-1) ?? 0) / 1e6);
}

/** Begins the time axis of a new cluster, or continues that of kept data. The axis never goes back. */
export function continueAxis(dir: string, before: RecordingFacts | undefined): RecordingFacts {
  const { version } = packageJson;
  const [wallMs, machineMs] = [Date.now(), readMachineMs()];
  if (before === undefined) {
    const usedMs = readManualHistoryMs(dir);
    return { version, originMs: wallMs - usedMs, zeroMs: machineMs - usedMs };
  }
  const { originMs, zeroMs } = before;
  if (Math.abs(machineMs - zeroMs - (wallMs - originMs)) < driftMs) return { version, originMs, zeroMs };
  const nowMs = Math.max(wallMs - originMs, readLastAxisMs(paths.events(dir)) + driftMs);
  return { version, originMs, zeroMs: machineMs - nowMs };
}
