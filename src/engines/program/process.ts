/**
 * One process of a node that runs the user's program. `boot` connects the links, starts the program, sends Maelstrom's `init`,
 * and waits for the reply. If the program breaks the protocol, replab kills it, and the node's exit has the reason, such as "it
 * did not answer `init` within 10 s". The methods for steering a node do nothing, because replab cannot steer a program.
 */
import { once } from 'node:events';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { within } from '../../cluster/os/poll.ts';
import {
  processStateOf,
  waitGone,
  type ProcessIdentity,
  type ProcessState,
} from '../../cluster/os/process-identity.ts';
import type {
  NodeExit,
  NodeProcess,
  NodeReady,
  NodeStart,
  ProbeReport,
} from '../../cluster/servers/node-runner.ts';
import { continueTree, killTree, stopTree } from '../../cluster/os/process-tree.ts';
import { reportServer } from '../../cluster/servers/process/server-process.ts';
import { formatJson } from '../../lib/exact-json.ts';
import { messageOf } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { NodeProgram } from '../../model/spec.ts';
import type { NodeInit } from '../../node/process/ipc.ts';
import type { DiskId } from '../../replication/node-id.ts';
import type { Outcome } from '../../replication/requests/request.ts';
import { ProgramAdapter } from './adapter.ts';
import { spawnChild, type ProgramChild } from './child.ts';
import type { Member, ProgramNetwork } from './network.ts';
import { ProgramOutput } from './output.ts';
import { programLimits } from './protocol.ts';
import { quoteStart } from '../../lib/controls.ts';

/** A program has this long to end by itself, and its outputs this long to close after its end. */
const endMs = 1000;

export class ProgramProcess implements NodeProcess {
  readonly identity: ProcessIdentity;
  readonly exited: Promise<NodeExit>;
  readonly #start: NodeStart;
  readonly #program: NodeProgram;
  readonly #network: ProgramNetwork;
  readonly #child: ProgramChild;
  readonly #output: ProgramOutput;
  readonly #reachable = Promise.withResolvers<void>();
  readonly #member: Member;
  #adapter: ProgramAdapter | null = null;
  /** Set once the program has answered `init`. */
  #disk: DiskId | null = null;
  /** Why replab has ended the program, as a clause that begins with `it`. */
  #killReason: string | null = null;
  #isAskedToEnd = false;
  /** The lines that a killed program has left in its pipes die with it. */
  #isKilled = false;
  /** The processes that `kill` has signalled. `#cleanUp` waits for their end. */
  readonly #dying: ProcessIdentity[] = [];

  constructor(start: NodeStart, program: NodeProgram, network: ProgramNetwork) {
    this.#start = start;
    this.#program = program;
    this.#network = network;
    this.#child = spawnChild(start);
    this.identity = this.#child.identity;
    this.#output = new ProgramOutput(this.#child, start.logFile, {
      onMessage: (line) => this.#guard(line, (adapter) => adapter.route(line)),
      onState: (line) => this.#guard(line, (adapter) => adapter.notePrinted(line)),
      onExcess: (clause) => this.#fail(clause),
    });
    this.#member = {
      reachable: this.#reachable.promise,
      deliver: (envelope) => this.#adapter?.deliver(envelope),
    };
    network.members.set(start.node, this.#member);
    const { stdout, stderr } = this.#child;
    const closed = Promise.allSettled([once(stdout, 'close'), once(stderr, 'close')]);
    this.exited = this.#child.exited.then((exit) => this.#cleanUp(exit, closed));
  }

  async boot(init: NodeInit): Promise<NodeReady> {
    const adapter = new ProgramAdapter(init, this.#child.stdin, this.#network, this.#start.onEvent);
    const ports = await adapter.listen();
    void this.exited.then(({ reason }) => adapter.close(reason));
    this.#adapter = adapter;
    await this.#start.admitPeers?.(ports.replicationPort);
    this.#reachable.resolve();
    // Wait until the links lead to all started nodes. A program may send at once, and only a fault may lose a message.
    await Promise.all([...this.#network.members.values()].map(({ reachable }) => reachable));
    this.#child.run(this.#program, init.dir);
    if (await this.#awaitGreeting(adapter)) {
      this.#disk = init.disk;
      return { ...ports, boot: adapter.boot, listenerPorts: {} };
    }
    const { reason } = await this.exited;
    throw new ReplabError('program-broke', {
      node: init.self,
      detail: reason ?? 'it was ended',
      output: this.#output.tail.join('\n'),
    });
  }

  /** False if the program has ended, or is ending. */
  async #awaitGreeting(adapter: ProgramAdapter): Promise<boolean> {
    const greeted = adapter.greet();
    const answer = await within(Promise.race([greeted, this.exited]), programLimits.initMs);
    if (answer === null) this.#fail(await this.#explainSilence(greeted));
    else if ('mistake' in answer) this.#fail(answer.mistake);
    else if ('body' in answer && answer.body.type === 'error')
      this.#fail(`it answered \`init\` with ${quoteStart(formatJson(answer.body))}`);
    return answer !== null && 'body' in answer && this.#killReason === null;
  }

  /**
   * Finds out why `init` got no reply, by closing the program's input. A program then ends, which flushes its output.
   * So a reply that comes only now was stuck in a buffer.
   */
  async #explainSilence(greeted: Promise<unknown>): Promise<string> {
    const silence = `it did not answer \`init\` within ${programLimits.initMs / 1000} s`;
    this.#killReason = silence;
    this.#child.stdin.end();
    const hasAnswered = (await within(greeted, endMs)) !== null;
    const unfinished = this.#output.readUnfinished();
    if (hasAnswered)
      this.#killReason = `${silence}, but only when its input ended; it must flush standard output after each message, and read its input line by line`;
    else
      this.#killReason =
        unfinished === '' ? silence : `${silence}, and printed no line break after ${quoteStart(unfinished)}`;
    return this.#killReason;
  }

  probe(): Promise<ProbeReport | null> {
    const adapter = this.#adapter;
    if (adapter === null || this.#disk === null || this.state() === null) return Promise.resolve(null);
    const { status, dropped } = adapter.report();
    return Promise.resolve({ ...reportServer(this.#disk, status), boot: adapter.boot, dropped });
  }

  silentSince(): null {
    return null;
  }

  operate(): Promise<Outcome> {
    return Promise.resolve({ type: 'refused', code: 'unsupported' });
  }

  condition(): Promise<Record<string, never>> {
    return Promise.resolve({});
  }

  changeMembers(): void {}

  /** A program has its data in memory too, so each boot needs a new process. */
  halt(): Promise<boolean> {
    return Promise.resolve(false);
  }

  state(): ProcessState | null {
    return processStateOf(this.identity);
  }

  async stop(): Promise<void> {
    this.#isAskedToEnd = true;
    await this.resume();
    this.#child.stdin.end();
    if ((await within(this.exited, endMs / 4)) === null) this.#signalGroup('SIGTERM');
    if ((await within(this.exited, endMs)) === null) await this.kill();
    await this.exited;
  }

  async kill(): Promise<void> {
    this.#isAskedToEnd = true;
    this.#isKilled = true;
    this.#dying.push(...(await killTree(this.identity)));
  }

  pause(): Promise<void> {
    return stopTree(this.identity);
  }

  resume(): Promise<void> {
    return continueTree(this.identity);
  }

  /** Whatever a program prints, the supervisor must go on. */
  #guard(line: string, take: (adapter: ProgramAdapter) => string | null): void {
    if (this.#adapter === null || this.#isKilled) return;
    try {
      const fault = take(this.#adapter);
      if (typeof fault === 'string') this.#fail(fault);
    } catch (error) {
      this.#fail(`it printed a line that replab cannot take (${messageOf(error)}): ${quoteStart(line)}`);
    }
  }

  #fail(clause: string): void {
    this.#killReason ??= clause;
    void this.kill();
  }

  /** This also reaches the children of a program that has exited. A group's id is not reused while it has members. */
  #signalGroup(signal: NodeJS.Signals): void {
    tryOr(() => process.kill(-this.identity.pid, signal), false);
  }

  async #cleanUp({ code, signal }: Omit<NodeExit, 'reason'>, closed: Promise<unknown>): Promise<NodeExit> {
    this.#signalGroup('SIGKILL');
    this.#reachable.resolve();
    await Promise.all([within(closed, endMs), waitGone(this.#dying, endMs)]);
    const { stdin, stdout, stderr } = this.#child;
    for (const stream of [stdin, stdout, stderr]) stream.destroy();
    this.#output.close(this.#killReason);
    const { members } = this.#network;
    if (members.get(this.#start.node) === this.#member) members.delete(this.#start.node);
    const reason = this.#killReason ?? (this.#isAskedToEnd ? null : this.#describeEnd(code, signal));
    return { code, signal, reason };
  }

  #describeEnd(code: number | null, signal: NodeJS.Signals | null): string {
    if (code === 0) return 'it ended with exit code 0, but a node must read its input until that ends';
    const { tail } = this.#output;
    const last = tail.findLast((line) => /(?:Error|Exception)\b|^panic|panicked/.test(line)) ?? tail.at(-1);
    const words = last === undefined ? '' : ` after it printed ${quoteStart(last.trim())}`;
    return `it ended with ${signal ?? `exit code ${code}`}${words}`;
  }
}
