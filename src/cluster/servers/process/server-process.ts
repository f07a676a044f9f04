/**
 * Runs the server of a real engine, such as PostgreSQL, as a node. The engine's recipe says how to prepare the data, and which
 * command to run.
 *
 * The cluster's record has to name the node's pid from the start, but preparing the data can take minutes. So the process
 * begins as `/bin/sh -s`, which waits on its standard input. When the data are ready, it gets a line such as
 * `exec postgres -D …`, and becomes the server under the same pid.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs';
import type { NodeInit } from '../../../node/process/ipc.ts';
import type { DiskId, NodeId } from '../../../replication/node-id.ts';
import { zeroPosition } from '../../../replication/log/position.ts';
import type { OperatorCommand, ReplicaStatus } from '../../../replication/protocol.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { startPause } from '../../os/growing-pause.ts';
import {
  descendantsOf,
  identifyChild,
  killIdentity,
  processStateOf,
  waitGone,
  type ProcessIdentity,
  type ProcessState,
} from '../../os/process-identity.ts';
import {
  BootError,
  type NodeExit,
  type NodeProcess,
  type NodeReady,
  type NodeStart,
  type ProbeReport,
} from '../node-runner.ts';
import { lastWords } from './log-tail.ts';
import { parentDeathCommand } from '../../os/parent-death.ts';
import { continueTree, killTree, stopTree } from '../../os/process-tree.ts';
import type { Endpoint } from '../../state/attachment.ts';
import { pollUntil, within } from '../../os/poll.ts';
import type { Installation } from '../kind.ts';
import { reservePorts } from './reserve-ports.ts';
import { buildServerEnv, runProgram } from './run-program.ts';
import { ServerProber } from './server-prober.ts';
import type { ServerUser } from './server-user.ts';
import type { ServerCommands, ServerControl, ServerNode, ServerRecipe, ServerSetting } from '../server.ts';
import { withProcesses } from '../../os/process-view.ts';

/** The parts of the cluster that the server of a node needs. */
export interface ServerWorld extends Pick<ServerNode, 'awaitNode' | 'findNode'> {
  readonly recipe: ServerRecipe;
  readonly installation: Installation;
  readonly user: ServerUser;
  buildEndpoint(port: number): Endpoint;
  readSetting(node: NodeId): ServerSetting;
  linkPortOf(node: NodeId): number;
  reaches(a: NodeId, b: NodeId): boolean;
  /** The last chance to read a node's old log, because its start as a follower may rewind or replace that. */
  beforeFollowing?(node: NodeId): Promise<void>;
  planStart(node: NodeId, control: ServerControl): Pick<ServerNode, 'source' | 'leads' | 'isFirstStart'>;
}

/** A server has this long for an orderly end. */
const stopMs = 10_000;
/** A server has this long from its start until it answers. The time for a copy of the data comes before that. */
const answerMs = 120_000;

export class ServerProcess implements NodeProcess {
  readonly identity: ProcessIdentity;
  readonly exited: Promise<NodeExit>;
  readonly #start: NodeStart;
  readonly #world: ServerWorld;
  readonly #child: ChildProcess;
  readonly #ended = new AbortController();
  /** Null until the shell has become the server. */
  #running: { readonly dir: string; readonly disk: DiskId } | null = null;
  #prober: ServerProber | null = null;
  #serves = false;
  readonly #logStart: number;
  /** The processes that must be gone before the node counts as ended. */
  readonly #dying: ProcessIdentity[] = [];

  constructor(start: NodeStart, world: ServerWorld) {
    this.#start = start;
    this.#world = world;

    const log = openSync(start.logFile, 'a', 0o600);
    this.#logStart = fstatSync(log).size;
    const [program, ...args] = [...world.user.prefix, '/bin/sh', '-s'];
    const env = buildServerEnv(start.mark);
    this.#child = spawn(program, args, { cwd: '/', env, stdio: ['pipe', log, log] });
    closeSync(log);

    // The event `exit`, or the missing pid below, reports every failure.
    this.#child.on('error', () => {}).stdin?.on('error', () => {});
    const identity = identifyChild(this.#child);
    if (identity === null)
      throw new ReplabError('node-failed', { node: start.node, detail: `${program} could not be started` });
    this.identity = identity;
    this.exited = new Promise((resolve) => {
      this.#child.once('exit', (code, signal) => {
        const reason = code === 0 || signal === 'SIGKILL' ? null : lastWords(start.logFile, this.#logStart);
        void this.#cleanUp(reason ?? `it ended with ${signal ?? `code ${code}`}`).then(() =>
          resolve({ code, signal, reason }),
        );
      });
    });
  }

  get control(): ServerControl | null {
    return this.#serves ? this.#prober!.control : null;
  }

  boot(init: NodeInit): Promise<NodeReady> {
    const { signal } = this.#ended;
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(signal.reason);
      signal.addEventListener('abort', () => reject(signal.reason));
      this.#boot(init).then(resolve, reject);
    });
  }

  async #boot(init: NodeInit): Promise<NodeReady> {
    const { recipe, user } = this.#world;
    const node = await this.#describeNode(init);
    const prober = this.#prober!;

    // Prepare the data. The files have to belong to the user as which the programs run, before and after.
    if (node.source !== null) await this.#world.beforeFollowing?.(node.id);
    if (readdirSync(init.dir).length > 0) await recipe.cleanUp?.(init.dir);
    await user.adopt(init.dir);
    const commands = await recipe.prepare(node);
    await user.adopt(init.dir);
    node.signal.throwIfAborted();

    // Turn the shell into the server.
    this.#running = init;
    this.#child.stdin!.end(scriptOf(commands));
    if (recipe.awaitServices !== undefined) await within(recipe.awaitServices(node), answerMs);

    // Let the other nodes in first, because servers that elect their leader may answer only after they have talked.
    const { server: _, ...ofPeers } = node.ports;
    this.#start.onServices?.(ofPeers);
    await awaitAnswer(prober.control, recipe, node);
    await prober.control.begin?.(node);
    await prober.control.configure();
    this.#serves = true;

    const { port } = node.endpoint;
    const replicationPort = node.ports[recipe.peerService ?? 'server']!;
    return { boot: 1, replicationPort, clientPort: port, listenerPorts: {}, servicePorts: node.ports };
  }

  async #describeNode({ self: id, dir, durability }: NodeInit): Promise<ServerNode> {
    const world = this.#world;
    const { peerService = 'server', services: withHubs = [] } = world.recipe;
    const services = [...new Set(['server', peerService, ...withHubs])];
    const { signal } = this.#ended;
    const free = await reservePorts(services.length, signal);
    const note = this.#start.onEvent;
    const view = {
      id,
      endpoint: world.buildEndpoint(free[0]!),
      ports: Object.fromEntries(services.map((name, i) => [name, free[i]!])),
      isAttached: false,
      readSetting: () => world.readSetting(id),
      findNode: world.findNode,
      note,
    };
    signal.throwIfAborted();
    const control = world.recipe.control(view);
    const onFailure = (reason: string): void => void (this.#serves && note('settings-failed', { reason }));
    this.#prober = new ServerProber(control, { endpoint: view.endpoint, hasDigests: true, onFailure });
    const env = buildServerEnv(this.#start.mark);
    return {
      ...view,
      ...world.planStart(id, control),
      dir,
      logFile: this.#start.logFile,
      logStart: this.#logStart,
      durability,
      signal,
      installation: world.installation,
      linkPort: world.linkPortOf(id),
      admitClients: async (admits) => await this.#start.admitClients?.(admits),
      awaitNode: world.awaitNode,
      reaches: (other) => world.reaches(id, other),
      run: (command, options) =>
        runProgram(command, {
          ...options,
          env: { ...env, ...options?.env },
          prefix: world.user.prefix,
          signal: AbortSignal.any([signal, options?.signal ?? signal]),
        }),
    };
  }

  async probe(deadlineMs: number): Promise<ProbeReport | null> {
    const status = this.#serves ? await this.#prober!.probe(deadlineMs) : null;
    return status === null ? null : reportServer(this.#running!.disk, status);
  }

  holdDigests(isHeld: boolean): void {
    if (this.#prober !== null) this.#prober.holdsDigests = isHeld;
  }

  probeError(): string | null {
    return this.#prober?.probeError ?? null;
  }

  silentSince(): number | null {
    return this.#prober?.silentSince ?? null;
  }

  /** The operators of real engines use `control`. Only changes of the settings come this way. */
  async operate({ kind }: OperatorCommand, _shard: number, deadlineMs: number): Promise<Outcome | null> {
    if (kind !== 'configure') return { type: 'refused', code: 'unsupported' };
    const isDone = this.#serves && (await within(this.#prober!.configure(), deadlineMs)) === true;
    return isDone ? { type: 'ok', at: zeroPosition, copies: 1, result: { kind: 'written' } } : null;
  }

  condition(): Promise<Record<string, never>> {
    return Promise.resolve({});
  }

  async changePace(deadlineMs: number): Promise<void> {
    if (this.#serves) await within(this.#prober!.configure(), deadlineMs);
  }

  changeMembers(): void {
    if (this.#serves) void this.#prober!.configure();
  }

  /** A server cannot change its directory, so each boot needs a new process. */
  halt(): Promise<boolean> {
    return Promise.resolve(false);
  }

  state(): ProcessState | null {
    return processStateOf(this.identity);
  }

  async stop(): Promise<void> {
    await this.resume();
    this.#serves = false;

    // A server that has not started yet, or cannot prepare its stop, is killed instead.
    const preparing = this.#prober?.control.prepareStop?.().then(
      () => true,
      () => false,
    );
    const isReady =
      this.#running !== null && (preparing === undefined || (await within(preparing, stopMs)) === true);
    this.#prober?.control.close();

    await withProcesses(() => this.#dying.push(...descendantsOf(this.identity)));
    killIdentity(this.identity, isReady ? this.#world.recipe.stopSignal : 'SIGKILL');
    if ((await within(this.exited, stopMs)) === null) await this.kill();
    await this.exited;
  }

  async kill(): Promise<void> {
    this.#dying.push(...(await killTree(this.identity)));
  }

  pause(): Promise<void> {
    return stopTree(this.identity);
  }

  resume(): Promise<void> {
    return continueTree(this.identity);
  }

  async #cleanUp(why: string): Promise<void> {
    this.#serves = false;
    // Refuse clients at once: the server is gone, but the wait for its child processes below may be long.
    void this.#start.admitClients?.(false);
    this.#ended.abort(new BootError(why, null));
    this.#prober?.control.close();
    await withProcesses(() => this.#dying.map((identity) => killIdentity(identity, 'SIGKILL')));
    await waitGone(this.#dying, stopMs);
    if (this.#running !== null) await this.#world.recipe.cleanUp?.(this.#running.dir).catch(console.error);
  }
}

/** The facts that only built-in nodes have are null or empty. */
export function reportServer(disk: DiskId, status: ReplicaStatus): ProbeReport {
  const unknown = { memory: null, clockErrorMs: null, waiting: null, dropped: null };
  return { disk, boot: 1, replicas: [status], longestTurnMs: 0, queued: {}, hits: {}, ...unknown };
}

async function awaitAnswer(control: ServerControl, recipe: ServerRecipe, node: ServerNode): Promise<void> {
  const endMs = performance.now() + answerMs;
  const answers = async (): Promise<boolean> => {
    if (recipe.missesPeers?.(node) === true) return true;
    try {
      return (await within(control.status(), endMs - performance.now())) !== null;
    } catch (error) {
      const reason = recipe.explainFailedStart?.(node, error);
      if (reason !== undefined) throw new BootError(reason, null);
      if (performance.now() >= endMs) throw error;
      return false;
    }
  };
  if (!(await pollUntil(answers, { pauseMs: startPause, withinMs: answerMs, signal: node.signal })))
    throw new BootError('the server did not answer in time', null);
}

/** The line for the waiting shell. Companions, such as a Sentinel, become children of the server, and pause and die with it. */
function scriptOf({ server, companions = [] }: ServerCommands): string {
  const quote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;
  const exec = (words: readonly string[]): string => `exec ${words.map(quote).join(' ')} </dev/null`;
  const diesWithParent = parentDeathCommand() ?? [];
  const inBackground = companions.map((words) => `${exec([...diesWithParent, ...words])} &`);
  return `${[...inBackground, exec(server)].join(' ')}\n`;
}
