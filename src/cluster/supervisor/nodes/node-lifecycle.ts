/**
 * Starts and ends the processes of one node, one after the other, and keeps the proxy and the event log up to date.
 * For example, `start` spawns a process, records its pid, waits until it serves, gives the proxy its ports, and logs `started`.
 *
 * `ManagedNode` calls these methods from its queue, one action at a time. Only `abortStart` and `end` may interrupt an action.
 */
import { isSilencing } from '../../../model/address.ts';
import type { NodeState } from '../../../replication/status/observer.ts';
import type { LostUnsynced, NodeExit, NodeProcess, NodeReady } from '../../servers/node-runner.ts';
import { diskName, type NodeId } from '../../../replication/node-id.ts';
import type { EventFields, EventName, Exact } from '../../../replication/events/event.ts';
import type { NodeDisk } from './node-disk.ts';
import { unchanged, whyNotBooted, type Acted, type NodeDependencies } from './node-dependencies.ts';
import type { SerialQueue } from '../../../lib/serial-queue.ts';
import { within } from '../../os/poll.ts';
import { whenIdentified } from '../../os/process-identity.ts';

/** A node that halts has this long to finish its current work and close its store. */
const haltMs = 5000;

export class NodeLifecycle {
  readonly #id: NodeId;
  readonly #storage: NodeDisk;
  readonly #world: NodeDependencies;
  readonly #queue: SerialQueue;
  #process: NodeProcess | null = null;
  #ready: NodeReady | null = null;
  #stateWhileDown: 'stopped' | 'killed' = 'stopped';
  /** The supervisor has asked for the end of the process, so there is no event `exited`. */
  #expectsEnd = false;
  /** The reason, if the last process was killed on the order of a node (`ShutDownOrder`). Null after a new start. */
  endedBy: string | null = null;

  constructor(storage: NodeDisk, world: NodeDependencies, queue: SerialQueue) {
    this.#id = storage.node;
    this.#storage = storage;
    this.#world = world;
    this.#queue = queue;
  }

  /** Null while the node has no process. */
  get process(): NodeProcess | null {
    return this.#process;
  }

  /** Null while the node does not serve. */
  get ready(): NodeReady | null {
    return this.#ready;
  }

  /** The state that the operating system shows now. */
  get state(): NodeState {
    switch (this.#process?.state() ?? null) {
      case 'paused':
        return 'paused';
      case 'alive':
        return this.#ready === null ? 'starting' : 'running';
      case 'unknown':
        return 'unknown';
      case null:
        return this.#stateWhileDown;
    }
  }

  async start(): Promise<Acted> {
    this.#queue.refuseIfClosed();
    const { runner, events, mark, reaper } = this.#world;
    const process = runner.start({
      node: this.#id,
      logFile: this.#world.logFile(this.#id),
      mark,
      onEvent: (name, fields) => void events.append(this.#id, name, fields),
      onServices: (servicePorts) => {
        const ports = { replicationPort: null, clientPort: null, servicePorts };
        this.#world.proxy.upstream(this.#id, ports).catch(() => {});
      },
      admitPeers: (replicationPort) =>
        this.#world.proxy.upstream(this.#id, { replicationPort, clientPort: null }),
      admitClients: (admits): Promise<void> => this.#admitClients(process, admits),
      onShutDown: (order) => this.#world.shutDown(order, this.#id),
    });
    this.#process = process;
    this.endedBy = null;
    this.#expectsEnd = false;
    // Rejects only when the proxy has ended, which ends the supervisor.
    this.#world.proxy.identify(this.#id, process.identity?.pid ?? null).catch(() => {});
    if (process.identity !== null) reaper.watch(process.identity);
    void process.exited.then((exit) => this.#onExit(process, exit));
    return await this.#serve(process);
  }

  async #admitClients(process: NodeProcess, admits: boolean): Promise<void> {
    if (process !== this.#process || this.#ready === null || this.#expectsEnd) return;
    const ports = admits ? this.#ready : { ...this.#ready, clientPort: null };
    // Rejects only when the proxy has ended, which ends the supervisor.
    await this.#world.proxy.upstream(this.#id, ports).catch(() => {});
  }

  async #serve(process: NodeProcess): Promise<Acted> {
    const { boot } = await this.#boot(process);
    const fields = { pid: process.identity?.pid ?? null, disk: diskName(this.#storage.id), boot };
    return { ...unchanged, changed: true, event: this.emit('started', fields) };
  }

  /**
   * Kills a real server that is starting, and returns null if there is none. Its start may wait for a copy through a cut
   * link, so a kill cannot wait in the queue.
   */
  abortStart(): Acted | null {
    const process = this.#process;
    if (process?.control === undefined || this.state !== 'starting') return null;
    this.#expectsEnd = true;
    void process.kill();
    return {
      ...unchanged,
      changed: true,
      event: this.emit('killed', { pid: process.identity?.pid ?? null }),
    };
  }

  /** Simulates the death of the node's machine. With `isProcessOnly`, its frames in flight still arrive. */
  async die(process: NodeProcess, isProcessOnly: boolean, lostUnsynced: LostUnsynced | null): Promise<Acted> {
    this.#expectsEnd = true;
    const { proxy } = this.#world;
    // The order matters: the proxy refuses new connections to the node, then the process dies, and then the proxy drops
    // the frames in flight.
    const unreachable = proxy.upstream(this.#id, null);
    const { address } = this.#world.record.now;
    // With `--address silent` or `blackhole`, clients must not see the FIN of the dying process. So the proxy has to
    // silence their connections before the kill.
    if (isSilencing(address?.behaviour) || isSilencing(address?.replicaBehaviour)) await unreachable;

    // Set before the kill, because a snapshot may be taken after the death but before `#onExit` has seen the signal.
    this.#stateWhileDown = 'killed';
    await process.kill();
    const lost = isProcessOnly ? { frames: 0, bytes: 0 } : await proxy.discard(this.#id);
    await Promise.all([unreachable, process.exited]);

    if (lostUnsynced !== null) this.#storage.countDeath(lostUnsynced);
    const event = this.emit('killed', {
      pid: process.identity?.pid ?? null,
      ...(isProcessOnly ? { process: true } : { lostFrames: lost.frames, lostBytes: lost.bytes }),
      ...(lostUnsynced && { unsyncedCommits: lostUnsynced.commits, unsyncedBytes: lostUnsynced.bytes }),
    });
    return { changed: true, lostInFlight: lost.frames, lostUnsynced, event };
  }

  /**
   * Stops the node but keeps its process, and returns that. Returns null if the process has ended, or was killed because
   * it did not halt in time.
   */
  async halt(process: NodeProcess): Promise<NodeProcess | null> {
    await process.resume();
    if (await process.halt(haltMs)) return process;
    if (process.state() === null) await process.exited;
    else await this.die(process, true, null);
    this.#queue.refuseIfClosed();
    return null;
  }

  /** Starts the node in its process, or in a new one if that process has ended. */
  async goOn(process: NodeProcess | null): Promise<Acted> {
    if (process === null || this.#process !== process) return await this.start();
    return await this.#serve(process);
  }

  async #boot(process: NodeProcess): Promise<NodeReady> {
    try {
      if (process.identity !== null) {
        if (!(await whenIdentified(process.identity))) throw new Error('`ps` did not list its process');
        await this.#world.record.started(this.#id, process.identity);
      }
      const ready = await within(
        process.boot(this.#world.init(this.#id, this.#storage.id)),
        this.#world.runner.bootMs,
      );
      if (ready === null) throw new Error('it did not get ready in time');
      await this.#storage.served();
      await this.#world.proxy.upstream(this.#id, ready);
      this.#ready = ready;
      return ready;
    } catch (error) {
      this.#expectsEnd = true;
      await process.kill();
      await process.exited;
      const { cluster, record } = this.#world;
      const facts = { cluster, node: this.#id, starting: record.now.phase === 'starting' };
      throw whyNotBooted(error, process.control !== undefined, facts);
    }
  }

  /** `rejoins`: the supervisor itself restarts the node, so that it can follow. */
  async stop(process: NodeProcess, rejoins = false): Promise<Acted> {
    // Refuse new clients first, because a server closes its port some time before it exits.
    const refusing = this.#admitClients(process, false);
    this.#expectsEnd = true;
    await refusing;
    await process.stop();
    const { code, signal } = await process.exited;
    return {
      ...unchanged,
      changed: true,
      event: this.emit('stopped', { code, signal, ...(rejoins && { rejoins }) }),
    };
  }

  #onExit(process: NodeProcess, { code, signal, reason }: NodeExit): void {
    this.#process = null;
    this.#ready = null;
    this.#stateWhileDown = signal === 'SIGKILL' ? 'killed' : 'stopped';
    if (process.identity !== null) this.#world.reaper.ended(process.identity);
    if (!this.#expectsEnd) this.emit('exited', { code, signal, reason });
    // Rejects only when the proxy has ended, which ends the supervisor.
    this.#world.proxy.upstream(this.#id, null).catch(() => {});
    this.#world.proxy.identify(this.#id, null).catch(() => {});
  }

  /**
   * Ends the process, because the cluster goes down. It has `graceMs` to finish by itself. Returns false if there was
   * none.
   */
  async end(graceMs: number): Promise<boolean> {
    const process = this.#process;
    if (process === null) return false;
    this.#expectsEnd = true;
    if (graceMs > 0) await within(process.stop(), graceMs);
    await process.kill();
    await process.exited;
    return process.identity !== null;
  }

  /** Appends an event of this node, and returns its number. */
  emit<Name extends EventName, const Fields extends EventFields[Name]>(
    name: Name,
    fields: Exact<Name, Fields>,
  ): number {
    return this.#world.events.append(this.#id, name, fields);
  }
}
