/**
 * Keeps track of the cluster's loads, the workloads of `replab load`. A load runs in the process of its command, or in a
 * child process of the supervisor. Either process registers with a request that stays open while the load runs:
 *
 *     attend()      the load gets an id such as l1, and the event `load-started`
 *     stop('l1')    the open request carries `{ stop: true }` to the process
 *     end('l1')     the process reports its figures, which go into the event `load-stopped`
 */
import { setMaxListeners } from 'node:events';
import { readdirSync } from 'node:fs';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Changed, Facts, Methods } from '../../control/message.ts';
import type { LoadPlan } from '../../control/load-plan.ts';
import { within } from '../../os/poll.ts';
import { makePrivateDir, paths } from '../../state/state-dir.ts';
import { startLoadProcess, type LoadProcess } from './load-process.ts';
import type { RunningCluster } from '../cluster.ts';
import { whenIdentified } from '../../os/process-identity.ts';

interface LoadsDependencies extends Pick<RunningCluster, 'dir' | 'events' | 'record' | 'reaper'> {
  readonly cluster: string;
  readonly mark: string;
}

/** A load, as the process that runs it announces it. */
interface Attended {
  readonly plan: LoadPlan;
  readonly pid: number;
  /** Sends a message to that process, on its open request. */
  item(item: Methods['load']['item']): void;
}

interface Running extends Attended {
  /** Resolves with the number of the event of its end. */
  readonly ended: PromiseWithResolvers<number>;
  /** The result, once the load has reported it. */
  figures?: Facts;
}

export class Loads {
  readonly #world: LoadsDependencies;
  readonly #running = new Map<string, Running>();
  readonly #processes = new Set<LoadProcess>();
  #lastNumber: number | null = null;
  #closed = false;

  constructor(world: LoadsDependencies) {
    this.#world = world;
  }

  running(): Methods['loads']['result']['loads'] {
    return [...this.#running].map(([id, { pid, plan }]) => ({ id, pid, plan }));
  }

  /** Registers a load, and returns when it has ended. A load whose connection closes without a result is lost. */
  async attend(load: Attended, signal: AbortSignal): Promise<Methods['load']['result']> {
    const { events } = this.#world;
    const id = this.#nextId();
    const ended = Promise.withResolvers<number>();
    this.#running.set(id, { ...load, ended });
    const event = events.append(null, 'load-started', { id, ...factsOf(load.plan) });
    const { tMs } = events.after(event - 1)[0]!;
    load.item({ id, event, tMs });
    setMaxListeners(0, signal);
    const onAbort = (): void => void this.end(id, { lost: true });
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) onAbort();
    return { event: await ended.promise };
  }

  /**
   * Records the end of a load, unless it has already ended. A load in the background ends only with its process, so
   * that no command finds a process of a load that has ended.
   */
  end(id: string, figures: Facts): Changed {
    const { events } = this.#world;
    const load = this.#running.get(id);
    if (load === undefined) return { changed: false, event: events.last };
    load.figures ??= figures;
    const hasProcess = [...this.#processes].some(({ identity }) => identity.pid === load.pid);
    if (hasProcess) return { changed: false, event: events.last };
    this.#running.delete(id);
    const event = events.append(null, 'load-stopped', { id, ...load.figures });
    load.ended.resolve(event);
    return { changed: true, event };
  }

  async start(plan: LoadPlan, withinMs: number): Promise<Methods['load-start']['result']> {
    const { cluster, dir, mark, reaper } = this.#world;
    const process = startLoadProcess({ dir, cluster, mark, plan, withinMs });
    this.#processes.add(process);
    reaper.watch(process.identity);
    void process.exited.then(() => this.#onExit(process));
    await whenIdentified(process.identity);
    this.#recordProcesses();
    const { id, event } = await process.acknowledged;
    return { changed: true, event, id, pid: process.identity.pid };
  }

  async stop(givenId: string | null): Promise<Methods['load-stop']['result']> {
    const id = givenId ?? this.#findOnlyLoad();
    const load = this.#running.get(id);
    if (load === undefined) return { id, changed: false, event: this.#world.events.last };
    load.item({ stop: true });
    return { id, changed: true, event: await load.ended.promise };
  }

  /** Ends the loads in the background, and returns their number. They have `graceMs` to finish by themselves. */
  async close(graceMs: number): Promise<number> {
    this.#closed = true;
    const processes = [...this.#processes];
    const all = Promise.all(processes.map(({ exited }) => exited));
    if (graceMs > 0 && processes.length > 0) {
      for (const { item } of this.#running.values()) item({ stop: true });
      await within(all, graceMs);
    }
    for (const process of processes) process.kill();
    await all;
    // The event log closes before the connections of these loads do, so their end is recorded now.
    for (const id of this.#running.keys()) this.end(id, { lost: true });
    return processes.length;
  }

  #findOnlyLoad(): string {
    const { cluster } = this.#world;
    const [first, second] = this.#running.keys();
    const names = [...this.#running.keys()].join(', ');
    if (first === undefined) throw new ReplabError('no-such-load', { cluster, id: null, names });
    if (second !== undefined) throw new ReplabError('several-loads', { cluster, names, first });
    return first;
  }

  #onExit(process: LoadProcess): void {
    this.#processes.delete(process);
    this.#world.reaper.ended(process.identity);
    this.#recordProcesses();
    for (const [id, { pid }] of this.#running) if (pid === process.identity.pid) this.end(id, { lost: true });
  }

  /** Writes the processes to the record, so that a later supervisor can end those that this one leaves. */
  #recordProcesses(): void {
    if (this.#closed) return;
    this.#world.record.tryChange({ loads: [...this.#processes].map(({ identity }) => identity) });
  }

  /**
   * Continues after the highest id of a recorded history. An id is used only once, because files and keys are named
   * after it.
   */
  #nextId(): string {
    const histories = paths.histories(this.#world.dir);
    makePrivateDir(histories);
    this.#lastNumber ??= readdirSync(histories).reduce((max, name) => Math.max(max, numberIn(name)), 0);
    this.#lastNumber += 1;
    return `l${this.#lastNumber}`;
  }
}

function numberIn(name: string): number {
  return Number(/^l(\d{1,9})\./.exec(name)?.[1] ?? 0);
}

function factsOf({ workload, clients, ratePerS, read, seed }: LoadPlan) {
  return { workload, clients, rate: ratePerS ?? ('max' as const), read, seed } satisfies Facts;
}
