import { existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { type SingleLeaderSnapshot, withLeaders } from '../../src/modes/single-leader/client/view.ts';
import type { ControlClient } from '../../src/cluster/control/client.ts';
import { markOf, readRecord, type ClusterRecord } from '../../src/cluster/state/cluster-record.ts';
import {
  killIdentity,
  listMarked,
  waitGone,
  type ProcessIdentity,
} from '../../src/cluster/os/process-identity.ts';
import { clusterDir } from '../../src/cluster/state/state-dir.ts';
import type { Rng } from '../../src/lib/rng.ts';
import { audit } from './audit.ts';
import { disturb } from './disturb.ts';
import type { Ran, SoakShell } from './shell.ts';
import { connectTo } from './control.ts';
import type { Tally } from './tally.ts';
import { Writers } from './writers.ts';

/** How long a cluster may take to come back; the machine may be busy with much else. */
const recoverMs = 180_000;
const killsOfALife = 40;

/** A cluster from its first `up` to its last `down`, killed in all its parts in between, under load. */
export class Life {
  readonly name: string;
  readonly rng: Rng;
  readonly dir: string;
  readonly nodes: readonly string[];
  /** A promotion was forced, or `--sync none` promised nothing for one: acknowledged writes may have been given up. */
  mayLose = false;
  readonly #shell: SoakShell;
  readonly #tally: Tally;
  readonly #sync: string;
  readonly #upArgs: readonly string[];
  readonly #marks = new Set<string>();
  /** The time that a command takes if it is not killed. The times of kills are drawn from it. */
  readonly #tookMs = new Map<string, number>();

  constructor(name: string, rng: Rng, shell: SoakShell, tally: Tally) {
    this.name = name;
    this.rng = rng;
    this.dir = clusterDir(shell.root, name);
    this.#shell = shell;
    this.#tally = tally;
    const count = rng.between(1, 4);
    this.nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`);
    const sync = rng.pick(['none', 'majority', 'all', ...(count > 1 ? ['1'] : [])]);
    this.#sync = sync;
    this.#upArgs = ['--nodes', String(count), '--sync', sync, '--write-timeout', '2s'];
  }

  async live(): Promise<void> {
    await this.recover();
    const writers = new Writers(this.dir, 2, 15);
    const before = this.#tally.kills;
    try {
      while (!this.#tally.isReached && this.#tally.kills - before < killsOfALife) {
        await disturb(this);
        await this.recover();
        await wait(this.rng.below(300));
      }
      await this.recover();
    } finally {
      await writers.stop();
    }
    this.#tally.acknowledged += writers.acknowledged.size;
    this.#tally.unknown += writers.unknown;
    this.#tally.refused += writers.refused;
    if (this.#tally.problems.length === 0) await this.#end(writers);
    this.#tally.lives += 1;
  }

  /** As it would be typed, to its end. */
  async run(command: string, ...args: readonly string[]): Promise<Ran> {
    const begun = performance.now();
    const ran = await this.#shell.run(command, '-c', this.name, ...args);
    if (ran.exit === 0) this.#tookMs.set(command, performance.now() - begun);
    return ran;
  }

  /** A command that is killed at some instant of the time it usually takes; maybe it was done before. */
  async runKilled(command: string, ...args: readonly string[]): Promise<void> {
    const { child, ended } = this.#shell.start([command, '-c', this.name, ...args]);
    await wait(this.instantOf(command));
    if (child.exitCode === null && child.kill('SIGKILL')) this.#tally.killed(`CLI in ${command}`);
    await ended;
  }

  instantOf(command: string): number {
    return this.rng.next() * (this.#tookMs.get(command) ?? 600);
  }

  up(): Promise<Ran> {
    return this.run('up', ...this.#upArgs);
  }

  upKilled(): Promise<void> {
    return this.runKilled('up', ...this.#upArgs);
  }

  record(): ClusterRecord | null {
    const read = readRecord(this.dir);
    if (read.type === 'corrupt') this.problem(`its record is damaged: ${read.reason}`);
    if (read.type !== 'record') return null;
    this.#marks.add(markOf(read.record));
    return read.record;
  }

  kill(identity: ProcessIdentity | null | undefined, kind: string): void {
    if (identity && killIdentity(identity, 'SIGKILL')) this.#tally.killed(kind);
  }

  /** The supervisor, as it is now; looks that nothing of it survives, whatever it was doing. */
  async killSupervisor(when: string): Promise<void> {
    const record = this.record();
    if (record === null) return;
    const nodes = record.nodes.flatMap(({ process }) => process ?? []);
    this.kill(record.supervisor, `supervisor ${when}`);
    await waitGone([record.supervisor], 5000);
    const left = await waitGone([...nodes, ...listMarked(markOf(record))], 5000);
    // Another supervisor may have come up meanwhile, and these be its nodes.
    const now = this.record();
    if (left.length > 0 && now?.supervisor.startTime === record.supervisor.startTime)
      this.problem(`nodes outlive their supervisor: ${left.map(({ pid }) => pid).join(', ')}`);
  }

  promoted(): void {
    this.mayLose = true;
    this.#tally.promotions += 1;
  }

  /** Without force. The leader may die meanwhile. */
  async handOver(heir: string, isKilled: boolean): Promise<void> {
    this.mayLose ||= this.#sync === 'none';
    if (isKilled) return await this.runKilled('promote', heir);
    const { exit, stdout } = await this.run('promote', heir);
    if (exit === 0 && (JSON.parse(stdout) as { from: string | null }).from !== null)
      this.#tally.handovers += 1;
  }

  problem(what: string): void {
    this.#tally.problems.push(`${this.name}: ${what}`);
  }

  async snapshot(): Promise<SingleLeaderSnapshot | null> {
    const client = await connectTo(this.dir);
    if (client === null) return null;
    const snapshot = await client.request('snapshot', { fresh: true }).catch(() => null);
    client.close();
    return snapshot === null ? null : withLeaders(snapshot, 'leader');
  }

  /** Up, whole, every node running, one leader: by what commands ask the supervisor for, and `up` where there is none. */
  async recover(): Promise<void> {
    const end = performance.now() + recoverMs;
    let last: unknown = null;
    while (performance.now() < end) {
      const client = await connectTo(this.dir);
      this.record();
      try {
        if (client === null) last = await this.up();
        else if (await this.#mend(client)) return;
      } catch (error) {
        last = String(error);
      } finally {
        client?.close();
      }
      await wait(50);
    }
    this.problem(`did not come back: ${JSON.stringify(last)}`);
  }

  async #mend(client: ControlClient): Promise<boolean> {
    const { nodes } = this;
    await client.request('heal', { ids: null });
    await client.request('node', { action: 'start', nodes });
    await client.request('node', { action: 'resume', nodes });
    const snapshot = await client.request('snapshot', { fresh: true });
    const { phase, leaders, nodes: seen } = withLeaders(snapshot, 'leader');
    if (phase !== 'ready' || seen.some(({ state }) => state !== 'running')) return false;
    if (leaders.length > 0) return true;
    // Only the one that no other is ahead of is taken.
    for (const node of nodes) {
      const promoted = await client.request('promote', { node, force: false }).catch(() => null);
      if (promoted !== null) return true;
    }
    return false;
  }

  async #end({ acknowledged }: Writers): Promise<void> {
    const converged = await this.run('wait', 'converged', '--timeout', '120s');
    if (converged.exit !== 0) return this.problem(`does not converge: ${JSON.stringify(converged)}`);
    if (this.rng.chance(0.5)) await this.runKilled('down', '--keep');
    for (let tries = 0; this.record()?.phase !== 'kept' && tries < 100; tries += 1) {
      await this.run('down', '--keep');
    }
    const record = this.record();
    if (record === null) return this.problem('is not there any more');
    const { problems, discarded } = audit(this.dir, record, acknowledged, this.mayLose);
    for (const problem of problems) this.problem(problem);
    this.#tally.discarded += discarded;
    if (this.rng.chance(0.5)) await this.runKilled('down');
    const down = await this.run('down');
    if (existsSync(this.dir)) this.problem(`is still there after down: ${JSON.stringify(down)}`);
    for (const mark of this.#marks) {
      const left = listMarked(mark);
      if (left.length > 0) this.problem(`left running: ${left.map(({ pid }) => pid).join(', ')}`);
    }
  }
}
