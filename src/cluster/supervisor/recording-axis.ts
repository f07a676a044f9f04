import type { RecordingFacts } from '../control/recording-facts.ts';
import { paths } from '../control/state-dir.ts';
import { readMachineMs } from '../../node/process/recording/axis.ts';
import { readLastAxisMs } from './event-log.ts';
import packageJson from '../../../package.json' with { type: 'json' };

/** A larger difference between the two clocks shows that the machine has restarted or slept, or has another date. */
const driftMs = 1000;

/** Begins the time axis of a new cluster, or continues that of kept data. The axis never goes back. */
export function continueAxis(dir: string, before: RecordingFacts | undefined): RecordingFacts {
  const { version } = packageJson;
  const [wallMs, machineMs] = [Date.now(), readMachineMs()];
  if (before === undefined) return { version, originMs: wallMs, zeroMs: machineMs };
  const { originMs, zeroMs } = before;
  if (Math.abs(machineMs - zeroMs - (wallMs - originMs)) < driftMs) return { version, originMs, zeroMs };
  const nowMs = Math.max(wallMs - originMs, readLastAxisMs(paths.events(dir)) + driftMs);
  return { version, originMs, zeroMs: machineMs - nowMs };
}
