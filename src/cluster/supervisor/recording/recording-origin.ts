/**
 * Sets the recording clock at each `up`. All processes of a cluster stamp their records with the recording time: the machine's
 * monotonic clock minus `zeroMs`. `originMs` is the wall clock at recording time 0.
 *
 * The recording time has to go on after `down --keep`, and never goes back. For example, the cluster began an hour ago, and
 * the machine has restarted 10 minutes ago. Its monotonic clock then shows 10 minutes, so the new `zeroMs` is -50 minutes.
 */
import { readFileSync } from 'node:fs';
import type { RecordingFacts } from '../../state/recording-facts.ts';
import { manualHistory, paths } from '../../state/state-dir.ts';
import { readMachineMs } from '../../../node/process/recording/recording-clock.ts';
import { readLastRecordingMs } from './event-log.ts';
import { tryOr } from '../../../lib/try-or.ts';
import packageJson from '../../../../package.json' with { type: 'json' };

/** A larger difference between the two clocks shows that the machine has restarted or slept, or has another date. */
const driftMs = 1000;

/** A cluster of the first release (f0f1354) has no recording clock. But it has a history of commands, whose times must go on. */
function readManualHistoryMs(dir: string): number {
  const text = tryOr(() => readFileSync(paths.history(dir, manualHistory), 'utf8'), '');
  const times = text.match(/(?<="time":)\d+(?=\}$)/gm);
  return Math.ceil(Number(times?.at(-1) ?? 0) / 1e6);
}

/** `before` is undefined for a cluster that has no recording clock yet. */
export function continueRecordingClock(dir: string, before: RecordingFacts | undefined): RecordingFacts {
  const { version } = packageJson;
  const wallMs = Date.now();
  const machineMs = readMachineMs();
  if (before === undefined) {
    const usedMs = readManualHistoryMs(dir);
    return { version, originMs: wallMs - usedMs, zeroMs: machineMs - usedMs };
  }

  const { originMs, zeroMs } = before;
  const byMachineMs = machineMs - zeroMs;
  const byWallMs = wallMs - originMs;
  if (Math.abs(byMachineMs - byWallMs) < driftMs) return { version, originMs, zeroMs };

  // The clocks disagree. The wall clock decides, unless that would put the present before the last event.
  const nowMs = Math.max(byWallMs, readLastRecordingMs(paths.events(dir)) + driftMs);
  return { version, originMs, zeroMs: machineMs - nowMs };
}
