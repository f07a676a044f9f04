/**
 * One node as the supervisor controls it: its disk, and at most one process at a time. Each method is the action behind a
 * command, such as `kill`, `pause` or `disk save`, and returns the number of the event that it has logged.
 *
 * The actions of one node run one after the other. Other nodes, faults and promotions do not wait for them, so a slow
 * `disk n1 save` delays `kill n1`, but not `kill n2`.
 */
import type { NodeState } from '../../../replication/status/observer.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { LostUnsynced, NodeProcess, NodeReady } from '../../servers/node-runner.ts';
import type { ProcessIdentity } from '../../os/process-identity.ts';
import type { NodeConditions } from '../../../faults/conditions.ts';
import type { ConditionHits } from '../../../faults/machine.ts';
import { diskName, type DiskId, type NodeId } from '../../../replication/node-id.ts';
import type { ShutDownOrder } from '../../../replication/protocol.ts';
import { createExpiryTimers, type ExpiryTimers } from '../faults/expiry-timers.ts';
import { freeze, NodeDisk, switchDisks } from './node-disk.ts';
import type { Barrier } from '../reset/barrier.ts';
import { NodeLifecycle } from './node-lifecycle.ts';
import {
  unchanged,
  type Acted,
  type DiskActed,
  type KillOptions,
  type NodeDependencies,
} from './node-dependencies.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { withProcesses } from '../../os/process-view.ts';

export class ManagedNode {
  readonly id: NodeId;
  readonly storage: NodeDisk;
  readonly #world: NodeDependencies;
  /** The supervisor restarts the node for a copy. It must not look down meanwhile, or `wait caught-up` would skip it. */
  #isRejoining = false;
  readonly #lifecycle: NodeLifecycle;
  readonly #queue: SerialQueue;
  /** The times at which pauses end, by process. */
  readonly #pauseEnds: ExpiryTimers;

  constructor(id: NodeId, world: NodeDependencies) {
    this.id = id;
    this.storage = new NodeDisk(id, world);
    this.#world = world;
    this.#queue = new SerialQueue(() => new ReplabError('stopping', { cluster: world.cluster }));
    this.#lifecycle = new NodeLifecycle(this.storage, world, this.#queue);
    this.#pauseEnds = createExpiryTimers(
      () => performance.now(),
      () => {
        // This fails only when the cluster goes down, and that ends all processes.
        this.#queue.run(() => this.#resumeOneOf(this.#pauseEnds.takeDue())).catch(() => {});
      },
    );
  }

  get disk(): DiskId {
    return this.storage.id;
  }

  /** Null while the node has no process. */
  get process(): NodeProcess | null {
    return this.#lifecycle.process;
  }

  /** Null while the node does not serve. */
  get ready(): NodeReady | null {
    return this.#lifecycle.ready;
  }

  /** The state that the operating system shows now. Between two processes of the supervisor's own restart, `starting`. */
  get state(): NodeState {
    const { state } = this.#lifecycle;
    return this.#isRejoining && (state === 'stopped' || state === 'killed') ? 'starting' : state;
  }

  get endedBy(): string | null {
    return this.#lifecycle.endedBy;
  }

  start(): Promise<Acted> {
    return this.#queue.run(async () => (this.process === null ? await this.#lifecycle.start() : unchanged));
  }

  /**
   * Kills the machine of the node, or only its process, and returns the losses. The disk that remains is prepared and
   * recorded before that. So if there is no space for it, the kill is refused and the process lives on.
   */
  kill(options: KillOptions): Promise<Acted> {
    const aborted = this.#lifecycle.abortStart() ?? unchanged;
    return this.#queue.run(async () => {
      const process = this.process;
      if (process === null && !options.wipe) return aborted;
      const { lost, removeFormer } = await this.#prepareDeath(process, options);
      const died = process === null ? aborted : await this.#lifecycle.die(process, options.process, lost);
      await removeFormer();
      if (!options.wipe) return died;
      const event = this.#lifecycle.emit('wiped', { disk: diskName(this.disk) });
      return { ...died, changed: true, event: died.event ?? event };
    });
  }

  /**
   * Kills this node after `afterMs` on the order of the node `by`, as when that has seen two leaders. The order is
   * for the process that runs now, with its present disk. So it lapses if the node is restarted or reset meanwhile.
   */
  shutDown({ afterMs, why }: ShutDownOrder, by: NodeId): void {
    const { process, disk } = this;
    const carryOut = async (): Promise<void> => {
      if (process === null || this.process !== process || this.disk !== disk) return;
      this.#lifecycle.emit('shut-down', { by, why });
      this.#lifecycle.endedBy = why;
      await this.#lifecycle.die(process, false, null);
    };
    // This fails only when the cluster goes down, and that ends all processes.
    setTimeout(() => void this.#queue.run(carryOut).catch(() => {}), afterMs).unref();
  }

  stop(): Promise<Acted> {
    const aborted = this.#lifecycle.abortStart() ?? unchanged;
    return this.#queue.run(async () =>
      this.process === null ? aborted : await this.#lifecycle.stop(this.process),
    );
  }

  /**
   * The supervisor passes `only` when it restarts a server itself, to make it follow. Nothing happens then unless that
   * process still runs, because a user may have killed or paused it meanwhile.
   */
  restart(only?: NodeProcess): Promise<Acted> {
    return this.#queue.run(async () => {
      if (only !== undefined && (this.process !== only || this.state !== 'running')) return unchanged;

      this.#isRejoining = only !== undefined;
      const stopping =
        this.process === null ? Promise.resolve(null) : this.#lifecycle.stop(this.process, this.#isRejoining);
      const first = await stopping.finally(() => (this.#isRejoining = false));
      const { event } = await this.#lifecycle.start();
      return { ...unchanged, changed: true, event: first?.event ?? event };
    });
  }

  /** `forMs`: the process resumes after this time, unless this pause has already ended. */
  pause(forMs: number | null): Promise<Acted> {
    return this.#queue.run(async () => {
      const process = this.#running();
      if ((await withProcesses(() => process.state())) === 'paused') return unchanged;
      await process.pause();
      this.#pauseEnds.set(nameOf(process), forMs === null ? null : performance.now() + forMs);
      return {
        ...unchanged,
        changed: true,
        event: this.#lifecycle.emit('paused', forMs === null ? {} : { forMs }),
      };
    });
  }

  resume(): Promise<Acted> {
    return this.#queue.run(() => this.#resume(this.#running()));
  }

  /** Saves a copy of the disk. If the process runs, it is frozen meanwhile. */
  save(name: string): Promise<DiskActed> {
    return this.#queue.run(async () => {
      const from = performance.now();
      const process = this.process?.state() === 'paused' ? null : this.process;
      const thaw = await freeze(process);
      const copy = await this.storage.copyAs(name).finally((): unknown => thaw());
      const frozenMs = process === null ? 0 : Math.round(performance.now() - from);
      // Keep no copy if `down` has begun: it resumes frozen processes, so the copy may be inconsistent.
      this.#queue.refuseIfClosed();
      await copy.keep();
      const saved = { bytes: copy.bytes, frozenMs };
      return { event: this.#lifecycle.emit('disk-saved', { name, ...saved }), ...saved };
    });
  }

  /** Gives the node a disk from a saved copy. If its process runs, the node stops and starts again. */
  restore(name: string, whileDown?: () => Promise<void> | undefined): Promise<DiskActed> {
    return this.#queue.run(async () => {
      const process = this.process;
      const { next, bytes } = await this.storage.prepareCopy(name);
      const removeFormer = await switchDisks([next], this.#world);
      if (process !== null) await this.#lifecycle.stop(process);
      await removeFormer();
      const event = this.#lifecycle.emit('disk-restored', { name, disk: diskName(this.disk), bytes });
      await whileDown?.();
      if (process !== null) await this.#lifecycle.start();
      return { event, bytes, frozenMs: 0 };
    });
  }

  /**
   * This node's part of a `reset`, which all nodes run together. At the first barrier the record gets the new disks of all
   * nodes, and at the second all have halted. The node keeps its process, unless that has ended or does not halt.
   */
  renew(disksSwitched: Barrier<unknown>, allHalted: Barrier<unknown>): Promise<Acted> {
    const renewed = this.#queue.run(async () => {
      await disksSwitched.arrive();
      const process = this.process === null ? null : await this.#lifecycle.halt(this.process);
      await allHalted.arrive();
      return await this.#lifecycle.goOn(process);
    });
    renewed.catch((error: unknown) => {
      disksSwitched.fail(error);
      allHalted.fail(error);
    });
    return renewed;
  }

  /**
   * Applies conditions, the effects of the faults on this node, such as a clock skew. Returns how often the previous ones
   * had an effect; null if the node has no process, is paused or does not answer in time. The next process gets the
   * conditions at its start, and a paused one when it resumes.
   */
  async condition(
    conditions: NodeConditions,
    deadlineMs: number,
  ): Promise<{ readonly process: ProcessIdentity; readonly hits: ConditionHits } | null> {
    const { diskLosesUnsynced } = conditions;
    if (diskLosesUnsynced) await this.#queue.run(() => this.storage.setLosesUnsynced(true));
    else await this.storage.setLosesUnsynced(false);
    const process = this.process;
    if (process === null) return null;
    const reply = process.condition(conditions, deadlineMs);
    const hits = process.state() === 'paused' ? null : await reply;
    return hits === null || process.identity === null ? null : { process: process.identity, hits };
  }

  /**
   * Ends the process, because the cluster goes down. This does not wait for the current action. The process has
   * `graceMs` to finish by itself. Returns false if there was none. When this settles, no action changes the node any
   * more.
   */
  async end(graceMs: number): Promise<boolean> {
    const idle = this.#queue.close();
    this.#pauseEnds.stop();
    const ended = await this.#lifecycle.end(graceMs);
    await idle;
    return ended;
  }

  /**
   * Prepares the disk that remains after a kill. If the disk loses data, the process is frozen until it dies, so that
   * it writes no more.
   */
  async #prepareDeath(
    process: NodeProcess | null,
    { process: isProcessOnly, wipe }: KillOptions,
  ): Promise<{ readonly lost: LostUnsynced | null; removeFormer(): Promise<void> }> {
    if (isProcessOnly && !wipe) return { lost: null, removeFormer: async () => {} };
    const thaw = await freeze(!wipe && this.storage.losesUnsynced ? process : null);
    try {
      const { lost, next } = wipe
        ? { lost: null, next: await this.storage.prepareEmpty() }
        : await this.storage.prepareDeath();
      return { lost, removeFormer: await switchDisks(next === null ? [] : [next], this.#world) };
    } catch (error) {
      await thaw();
      throw error;
    }
  }

  async #resume(process: NodeProcess): Promise<Acted> {
    this.#pauseEnds.set(nameOf(process), null);
    if ((await withProcesses(() => process.state())) !== 'paused') return unchanged;
    await process.resume();
    return { ...unchanged, changed: true, event: this.#lifecycle.emit('resumed', {}) };
  }

  /** Resumes the process if its own pause is due. That pause has ended if the process was resumed or killed meanwhile. */
  #resumeOneOf(paused: readonly string[]): Promise<Acted> {
    const process = this.process;
    const isMeant = process !== null && paused.includes(nameOf(process));
    return Promise.resolve(isMeant ? this.#resume(process) : unchanged);
  }

  #running(): NodeProcess {
    if (this.process !== null) return this.process;
    throw new ReplabError('node-down', { cluster: this.#world.cluster, node: this.id, state: this.state });
  }
}

function nameOf({ identity }: NodeProcess): string {
  return `${identity?.pid} ${identity?.startTime}`;
}
