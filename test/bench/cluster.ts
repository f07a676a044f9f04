import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { derivePassword } from '../../src/cluster/servers/drivers/login.ts';
import { recordOrThrow } from '../../src/cluster/state/attach.ts';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { clusterDir } from '../../src/cluster/state/state-dir.ts';
import { linkDownloads } from '../support/downloads.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { runProcess } from './measure.ts';

/** The built command line, as a whole process, with a state directory of its own. */
export interface Bench {
  /** Runs `replab ...args --json` and gives its stdout. */
  replab(...args: readonly string[]): Promise<string>;
  /** The `replab` that users run. */
  readonly program: string;
  /** The environment that finds its clusters. */
  readonly env: NodeJS.ProcessEnv;
  snapshot(name: string): Promise<Snapshot>;
  password(name: string): string;
  leader(name: string): Promise<Leader>;
  /** `work` with a cluster of `nodes` that is gone afterwards, whatever happened. */
  withCluster<T>(nodes: number, work: (name: string) => Promise<T>, ...upArgs: readonly string[]): Promise<T>;
}

/** A port on 127.0.0.1. The peers that a benchmark starts have no password. */
export interface Target {
  readonly port: number;
  readonly password?: string;
}

export interface Leader {
  readonly pid: number;
  /** Its link's, which clients use. */
  readonly client: Target;
  /** Its own. */
  readonly direct: Target;
}

/** Runs `work` with the package in `root`, and removes its state directory. */
export async function withBench<T>(root: string, work: (bench: Bench) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-bench-'));
  const env = {
    ...process.env,
    XDG_STATE_HOME: dir,
    XDG_CACHE_HOME: join(dir, 'cache'),
    REPLAB_CLUSTER: undefined,
  };
  // The benchmark empties its cache, and still needs the servers of `engines install`.
  linkDownloads(env);
  const program = join(root, 'bin/replab');
  let count = 0;
  const replab: Bench['replab'] = (...args) => runProcess(program, [...args, '--json'], env);
  const withCluster: Bench['withCluster'] = async (nodes, inside, ...upArgs) => {
    count += 1;
    const name = `b${count}`;
    await replab('up', '-c', name, '--nodes', String(nodes), ...upArgs);
    try {
      return await inside(name);
    } finally {
      await replab('down', '-c', name);
    }
  };
  const snapshot: Bench['snapshot'] = async (name) =>
    JSON.parse(await replab('status', '-c', name)) as Snapshot;
  const password: Bench['password'] = (name) => {
    const state = join(dir, 'replab');
    return derivePassword(recordOrThrow(readRecord(clusterDir(state, name)), name, state).token);
  };
  const leader: Bench['leader'] = async (name) => {
    const { nodes } = await snapshot(name);
    const found = nodes.find(({ role }) => role === 'leader');
    const { pid = null, address } = found ?? {};
    if (pid === null || !address?.client || !address.direct) throw new Error(`${name} has no leader`);
    const targetAt = (at: string): Target => ({ port: portOf(at), password: password(name) });
    return { pid, client: targetAt(address.client), direct: targetAt(address.direct) };
  };
  try {
    return await work({ replab, program, env, snapshot, password, leader, withCluster });
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

function portOf(address: string): number {
  return Number(address.split(':').at(-1));
}
