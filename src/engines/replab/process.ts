/**
 * The supervisor's handle on one built-in node: it sends requests over the IPC channel, matches the replies by their id, and
 * signals the process. `stop` asks over IPC, sends SIGTERM after 2.5 s, and SIGKILL after 5 s.
 */
import type { ChildProcess } from 'node:child_process';
import { within } from '../../cluster/os/poll.ts';
import {
  hasExited,
  processStateOf,
  type ProcessIdentity,
  type ProcessState,
} from '../../cluster/os/process-identity.ts';
import { unreachable } from '../../lib/assert.ts';
import type { NodeConditions } from '../../faults/conditions.ts';
import type { FromNode, MemberAddresses, NodeInit, NodeReport, ToNode } from '../../node/process/ipc.ts';
import type { ConditionHits } from '../../faults/machine.ts';
import type { OperatorCommand } from '../../replication/protocol.ts';
import type { Outcome } from '../../replication/requests/request.ts';
import {
  BootError,
  type NodeExit,
  type NodeProcess,
  type NodeReady,
  type NodeStart,
} from '../../cluster/servers/node-runner.ts';
import { continueTree, stopTree } from '../../cluster/os/process-tree.ts';
import { lastWords } from '../../cluster/servers/process/log-tail.ts';
import { Pending } from './pending.ts';

export interface ReplabProcessOptions extends Pick<NodeStart, 'logFile' | 'onEvent' | 'onShutDown'> {
  /** The position in the log where the output of this process begins. */
  readonly logStart: number;
}

/** A stopped process answers no probes, and its IPC channel must not fill up meanwhile. */
const maxUnansweredProbes = 4;
/** The time between the request to stop and SIGTERM, and between SIGTERM and SIGKILL. */
const stopMs = 2500;

export class ReplabProcess implements NodeProcess {
  readonly identity: ProcessIdentity;
  readonly exited: Promise<NodeExit>;
  readonly #child: ChildProcess;
  readonly #options: ReplabProcessOptions;
  #ready = Promise.withResolvers<NodeReady>();
  readonly #probes = new Pending<NodeReport>();
  readonly #operations = new Pending<Outcome>();
  readonly #conditions = new Pending<ConditionHits>();
  readonly #halts = new Pending<true>();
  #booted = false;
  #whyEnded: BootError | null = null;
  #fatal: (FromNode & { readonly type: 'fatal' }) | null = null;

  constructor(child: ChildProcess, identity: ProcessIdentity, options: ReplabProcessOptions) {
    this.identity = identity;
    this.#child = child;
    this.#options = options;
    child.on('message', (message) => this.#onMessage(message as FromNode));
    // Sending to a process that is ending fails. The `exit` event handles that.
    child.on('error', () => {});
    this.exited = new Promise((resolve) => {
      child.once('exit', (code, signal) => resolve(this.#onExit(code, signal)));
    });
    // The caller of `boot` gets this rejection. Without a caller, it must not end the supervisor.
    this.#ready.promise.catch(() => {});
  }

  boot(init: NodeInit): Promise<NodeReady> {
    if (this.#booted) {
      this.#ready = Promise.withResolvers();
      this.#ready.promise.catch(() => {});
    }
    this.#booted = true;
    if (this.#whyEnded !== null) this.#ready.reject(this.#whyEnded);
    this.#send(init);
    return this.#ready.promise;
  }

  async probe(deadlineMs: number): Promise<NodeReport | null> {
    if (hasExited(this.#child)) return null;
    const end = performance.now() + deadlineMs;
    if (this.#probes.size >= maxUnansweredProbes) await this.#probes.waitForAnswer(deadlineMs);
    if (this.#probes.size >= maxUnansweredProbes) return null;
    const { id, answer } = this.#probes.open(end - performance.now());
    this.#send({ type: 'probe', id });
    return await answer;
  }

  silentSince(): number | null {
    return this.#probes.oldest;
  }

  operate(command: OperatorCommand, shard: number, deadlineMs: number): Promise<Outcome | null> {
    const { id, answer } = this.#operations.open(deadlineMs);
    this.#send({ type: 'operator', id, shard, command });
    return answer;
  }

  condition(conditions: NodeConditions, deadlineMs: number): Promise<ConditionHits | null> {
    const { id, answer } = this.#conditions.open(deadlineMs);
    this.#send({ type: 'conditions', id, conditions });
    return answer;
  }

  changeMembers(addresses: MemberAddresses): void {
    this.#send({ type: 'members', ...addresses });
  }

  async halt(deadlineMs: number): Promise<boolean> {
    const { id, answer } = this.#halts.open(deadlineMs);
    this.#send({ type: 'halt', id });
    return (await answer) === true;
  }

  state(): ProcessState | null {
    return hasExited(this.#child) ? null : processStateOf(this.identity);
  }

  async stop(): Promise<void> {
    await this.resume();
    this.#send({ type: 'stop' });
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      if (await this.#exitsWithin(stopMs)) return;
      this.#signal(signal);
    }
    await this.exited;
  }

  kill(): void {
    this.#signal('SIGKILL');
  }

  async pause(): Promise<void> {
    if (!hasExited(this.#child)) await stopTree(this.identity);
  }

  async resume(): Promise<void> {
    if (!hasExited(this.#child)) await continueTree(this.identity);
  }

  /**
   * Kills a node that sends an invalid message, so that the supervisor does not fail with it. Half a message is dropped. But
   * if a message is not even JSON, Node.js throws in the supervisor, which then ends with all its nodes.
   */
  #onMessage(message: FromNode): void {
    try {
      this.#receive(message);
    } catch (error) {
      const said = JSON.stringify(message).slice(0, 200);
      this.#fatal = { type: 'fatal', message: `it said ${said}: ${String(error)}`, store: null };
      this.kill();
    }
  }

  #receive(message: FromNode): void {
    switch (message.type) {
      case 'loaded':
        return;
      case 'ready':
        return this.#ready.resolve(message);
      case 'report':
        return this.#probes.settle(message.id, message.report);
      case 'outcome':
        return this.#operations.settle(message.id, message.outcome);
      case 'settled':
        return this.#conditions.settle(message.id, message.hits);
      case 'halted':
        return this.#halts.settle(message.id, true);
      case 'trace':
        for (const { name, fields } of message.events) this.#options.onEvent(name, fields as never);
        return;
      case 'shut-down':
        return this.#options.onShutDown(message);
      case 'fatal':
        this.#fatal = message;
        return;
      default:
        unreachable(message);
    }
  }

  #onExit(code: number | null, signal: NodeJS.Signals | null): NodeExit {
    const lastLine =
      code === 0 || signal === 'SIGKILL' ? null : lastWords(this.#options.logFile, this.#options.logStart);
    const reason = this.#fatal?.message ?? lastLine;
    const why = reason ?? `it ended with ${signal ?? `code ${code}`}`;
    this.#whyEnded = new BootError(why, this.#fatal?.store ?? null);
    this.#ready.reject(this.#whyEnded);
    this.#probes.abandon();
    this.#operations.abandon();
    this.#conditions.abandon();
    this.#halts.abandon();
    return { code, signal, reason };
  }

  #send(message: ToNode): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }

  #signal(signal: NodeJS.Signals): void {
    // The system does not reuse the pid of a child before its exit has been reported here.
    if (!hasExited(this.#child)) this.#child.kill(signal);
  }

  async #exitsWithin(ms: number): Promise<boolean> {
    return (await within(this.exited, ms)) !== null;
  }
}
