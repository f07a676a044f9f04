/**
 * Presents a server that runs elsewhere (`replab attach`) to the supervisor as a node. It has no process here, and replab
 * only ever asks for its status. The node counts as running as long as it is attached; if the server is gone, it does not answer.
 */
import { InvariantError } from '../../../lib/assert.ts';
import type { NodeInit } from '../../../node/process/ipc.ts';
import type { DiskId } from '../../../replication/node-id.ts';
import type { NodeExit, NodeProcess, NodeReady, NodeStart, ProbeReport } from '../node-runner.ts';
import { ServerProber } from '../process/server-prober.ts';
import { reportServer } from '../process/server-process.ts';
import type { ServerRecipe, ServerView } from '../server.ts';

export class AttachedServer implements NodeProcess {
  readonly identity = null;
  readonly exited: Promise<NodeExit>;
  /** None of these may be called. `elect` tells the supervisor that the servers choose their leader, so it only watches. */
  readonly control = {
    status: refuseControl,
    configure: refuseControl,
    digest: refuseControl,
    close: refuseControl,
    elect: refuseControl,
  };
  readonly #view: ServerView;
  readonly #prober: ServerProber;
  readonly #exit = Promise.withResolvers<NodeExit>();
  readonly #admitClients: NodeStart['admitClients'];
  #disk: DiskId | null = null;
  #hasEnded = false;

  constructor(recipe: ServerRecipe, view: ServerView, admitClients?: NodeStart['admitClients']) {
    this.#admitClients = admitClients;
    this.#view = view;
    // A digest, a hash of all data, would read a database of any size.
    this.#prober = new ServerProber(recipe.control(view), {
      endpoint: view.endpoint,
      hasDigests: false,
      onFailure: () => {},
    });
    this.exited = this.#exit.promise;
  }

  boot({ disk }: NodeInit): Promise<NodeReady> {
    this.#disk = disk;
    const { host, port } = this.#view.endpoint;
    return Promise.resolve({ boot: 1, host, replicationPort: port, clientPort: port, listenerPorts: {} });
  }

  async probe(deadlineMs: number): Promise<ProbeReport | null> {
    const status = this.#disk === null ? null : await this.#prober.probe(deadlineMs);
    await this.#admitClients?.(!this.#prober.isRefused);
    return status === null ? null : reportServer(this.#disk!, status);
  }

  probeError(): string | null {
    return this.#prober.probeError;
  }

  silentSince(): number | null {
    return this.#prober.silentSince;
  }

  state(): 'alive' | null {
    return this.#hasEnded ? null : 'alive';
  }

  /** `down` calls this. It only closes the connection. */
  kill(): void {
    this.#hasEnded = true;
    this.#prober.control.close();
    this.#exit.resolve({ code: 0, signal: null, reason: null });
  }

  stop(): Promise<void> {
    return Promise.resolve(this.kill());
  }

  // The supervisor refuses the commands that lead to the other methods, apart from `heal`, which has nothing to end here.

  condition(): Promise<Record<string, never>> {
    return Promise.resolve({});
  }

  operate = refuseControl;
  changeMembers = refuseControl;
  halt = refuseControl;
  pause = refuseControl;
  resume = refuseControl;
}

function refuseControl(): never {
  throw new InvariantError('replab does not control an attached server');
}
