import { setTimeout as wait } from 'node:timers/promises';
import type { ControlClient } from '../../src/cluster/control/client.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { clusterDir } from '../../src/cluster/state/state-dir.ts';
import { audit } from './audit.ts';
import { connectTo } from './control.ts';
import type { SoakShell } from './shell.ts';
import { Writers } from './writers.ts';

/** For the writes between two disturbances; the machine may be busy with much else. */
const acknowledgeMs = 60_000;

export interface AuditedLoad {
  readonly name: string;
  /** The options of `up`. */
  readonly flags: readonly string[];
  readonly writers: number;
  /** The pause of a writer after each write. */
  readonly pauseMs: number;
}

export interface WritesTally {
  readonly acknowledged: number;
  readonly unknown: number;
  readonly refused: number;
  /** Acknowledged, and in no store. */
  readonly lost: number;
  readonly problems: readonly string[];
}

/** Starts a cluster, and writes unique keys while `disturb` runs. Then looks for each acknowledged key in the stores. */
export async function runAuditedLoad(
  { name, flags, writers, pauseMs }: AuditedLoad,
  shell: SoakShell,
  disturb: (client: ControlClient, load: Writers) => Promise<void>,
): Promise<WritesTally> {
  const up = await shell.run('up', '-c', name, ...flags);
  if (up.exit !== 0) throw new Error(`up failed: ${up.stdout}${up.stderr}`);
  const dir = clusterDir(shell.root, name);
  const client = await connectTo(dir);
  if (client === null) throw new Error(`${name} has no supervisor`);
  const load = new Writers(dir, writers, pauseMs);
  const problems: string[] = [];
  try {
    await disturb(client, load);
  } catch (error) {
    problems.push(String(error));
  } finally {
    client.close();
    await load.stop();
  }
  const settled = await shell.run('wait', '-c', name, 'converged', '--timeout', '60s');
  if (settled.exit !== 0) problems.push(`does not converge: ${settled.stdout}`);
  const down = await shell.run('down', '-c', name, '--keep');
  const read = readRecord(dir);
  if (down.exit !== 0 || read.type !== 'record') throw new Error(`down failed: ${down.stdout}${down.stderr}`);
  const { acknowledged, unknown, refused } = load;
  const found = audit(dir, read.record, acknowledged, false);
  problems.push(...found.problems);
  if (problems.length === 0) await shell.run('down', '-c', name);
  return { acknowledged: acknowledged.size, unknown, refused, lost: found.discarded, problems };
}

/** Waits until `count` more writes are acknowledged. */
export async function awaitWrites({ acknowledged }: Writers, count: number): Promise<void> {
  const enough = acknowledged.size + count;
  const end = performance.now() + acknowledgeMs;
  while (acknowledged.size < enough) {
    if (performance.now() > end) throw new Error(`no ${enough} writes were acknowledged in time`);
    await wait(1);
  }
}

export function formatWrites({ acknowledged, lost, unknown, refused }: WritesTally): string {
  return `${acknowledged} writes acknowledged, ${lost} lost, ${unknown} unknown, ${refused} refused`;
}
