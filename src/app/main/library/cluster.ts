import { randomBytes } from 'node:crypto';
import type { ClusterConnection as Connection } from '../../../cluster/client/cluster-connection.ts';
import { openCluster } from '../../../modes/open-cluster.ts';
import type { ConditionName } from '../../../modes/conditions.ts';
import { readEvent, type StoredEvent } from '../../../model/event.ts';
import type { LostReport } from '../../../model/lost-report.ts';
import type { HitView, Snapshot } from '../../../model/snapshot.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { readCommandLine } from '../../cli/read-line.ts';
import type { Role } from '../../../replication/single-leader/status.ts';
import type { InitReport } from '../../../cluster/init/init-report.ts';
import type { Client, ClientOptions } from './client.ts';
import {
  errorIn,
  optionWords,
  run,
  startCommandLine,
  type Document,
  type Ran,
  type Running,
  type Settings,
} from './command-line.ts';
import { createClient } from './create-client.ts';
import type {
  Drilled,
  DrillSettings,
  Duration,
  Fault,
  FaultOptions,
  UrlOptions,
  ClusterOptions,
  ProgramOptions,
  SweepSettings,
  Trap,
  TrapOptions,
  UpOptions,
} from './options.ts';
import { mapStackOf, withSourceStacks } from './source-stacks.ts';
import type { AnyRole, DefaultSnapshot, SnapshotByMode } from './snapshots.ts';
import type { TrapEffect } from '../../../model/commit.ts';
import { findTrapHits } from '../../../model/trap-outcomes.ts';

/**
 * A cluster of real processes, for test suites: `await using cluster = await Cluster.up({ nodes: 3 })`. It ends with
 * this process, even if that crashes. Errors are of the class ReplabError, with `code` and `definite`. Commands run in
 * this process and work as on the command line. `R` is the type of the nodes' roles.
 */
export class Cluster<R extends string = AnyRole> implements AsyncDisposable {
  readonly name: string;
  readonly #connection: Connection;
  /** The running `up --foreground`; null if this process did not start the cluster. */
  readonly #up: Running | null;

  private constructor(connection: Connection, up: Running | null) {
    this.name = connection.name;
    this.#connection = connection;
    this.#up = up;
  }

  /** Returns when every node is ready. Aborting `signal` while it comes up takes it down again. */
  static up(
    options?: UpOptions & { readonly mode?: 'single-leader' },
    signal?: AbortSignal,
  ): Promise<Cluster<Role>>;
  static up(options?: ClusterOptions, signal?: AbortSignal): Promise<Cluster>;
  static async up(
    { name = freshName(), ...settings }: ClusterOptions = {},
    signal?: AbortSignal,
  ): Promise<Cluster> {
    const ready = Promise.withResolvers<void>();
    const words = ['up', '--foreground', ...optionWords(settings)];
    const onItem = (item: Document): void => {
      if (item.schema !== 'replab.up/1') return;
      // A file may not have loaded as it is written, and a program has no other place to see that.
      for (const warning of (item['init'] as InitReport | undefined)?.warnings ?? [])
        process.emitWarning(warning, 'ReplabWarning');
      ready.resolve();
    };
    const up = startCommandLine(words, { cluster: name, signal, onItem });
    await Promise.race([ready.promise, up.ended.then(throwItsError)]);
    return new Cluster(await openCluster({ name }), up);
  }

  /**
   * Connects to a cluster that is already up. Without a name, this is the only one that is up. The cluster stays up
   * when this process ends.
   */
  static async connect(name: string | null = null): Promise<Cluster> {
    return new Cluster(await openCluster({ name }), null);
  }

  /**
   * Runs a program on a new cluster, as `replab run` does, with the input and output of this process. A program that
   * fails is a result: see `exit`. Aborting `signal` ends the program and the cluster.
   */
  static runProgram(
    command: readonly string[],
    { name = freshName(), ...settings }: ProgramOptions = {},
    signal?: AbortSignal,
  ): Promise<Ran> {
    return run(['run', ...optionWords(settings), ...programWords(command)], { cluster: name, signal });
  }

  /** Runs `replab drill` with this probe. Exit 1 and 2 are results. */
  static drill(
    probe: readonly string[],
    { name = freshName(), ...settings }: DrillSettings,
    signal?: AbortSignal,
  ): Promise<Drilled> {
    return run(['drill', ...optionWords(settings), ...programWords(probe)], {
      cluster: name,
      signal,
    }) as Promise<Drilled>;
  }

  /** Runs `replab sweep`. Exit 1 and 2 are results. */
  static sweep(
    command: readonly string[],
    { name = freshName(), ...settings }: SweepSettings = {},
    signal?: AbortSignal,
  ): Promise<Ran> {
    const options = optionWords({ ...settings, ...(settings.strict === false && { noStrict: true }) });
    return run(['sweep', ...options, ...programWords(command)], { cluster: name, signal });
  }

  /** The directory with the state of the cluster: logs of nodes, events, histories. */
  get dir(): string {
    return this.#connection.dir;
  }

  client(options: ClientOptions = {}): Client<R> {
    return withSourceStacks(createClient(this.#connection, options)) as Client<R>;
  }

  /** As `snapshot()`, with the type of this mode. Throws ReplabError `usage` if the cluster has another mode. */
  snapshot<Mode extends keyof SnapshotByMode>(mode: Mode): Promise<SnapshotByMode[Mode]>;
  /** Asks all nodes for their state. Returns the document that `replab status --json` prints. */
  snapshot(): Promise<DefaultSnapshot<R>>;
  async snapshot(mode?: string): Promise<Snapshot> {
    const own = this.#connection.spec.mode;
    if (typeof mode === 'string' && mode.toLowerCase() !== own) {
      const message = `The mode of ${this.name} is ${own}, not ${mode}. Call snapshot('${own}').`;
      throw new ReplabError('usage', { message });
    }
    return await this.#connection.freshSnapshot();
  }

  /** The address that leads to the current leader, such as `127.0.0.1:41000`. Clients also need the password of `url`. */
  async address({
    shard = 0,
    region,
  }: { readonly shard?: number; readonly region?: string } = {}): Promise<string> {
    const { addresses } = await this.#connection.recentSnapshot();
    const found = addresses.find(
      (one) => one.shard === shard && one.region === (region?.toLowerCase() ?? null),
    );
    if (found !== undefined) return found.address;
    const where = region === undefined ? '' : ` in the region ${region}`;
    throw new ReplabError('usage', { message: `${this.name} has no address for shard ${shard}${where}.` });
  }

  /** The URL, with the password, for a client of the engine. Without a node, it leads to the current leader. */
  async url(nodeOrOptions?: string | UrlOptions, ofNode: UrlOptions = {}): Promise<string> {
    const [node, options] =
      typeof nodeOrOptions === 'object' ? [undefined, nodeOrOptions] : [nodeOrOptions, ofNode];
    const { document } = await this.run([
      'url',
      ...(node === undefined ? [] : [node]),
      ...optionWords(options),
    ]);
    return document['url'] as string;
  }

  /**
   * The variables of `replab run`, for a program that you start: `{ ...process.env, ...(await cluster.env()) }`. One that
   * the program must not inherit is undefined. `more`: values of `--env`.
   */
  async env(...more: readonly string[]): Promise<Readonly<Record<string, string | undefined>>> {
    const { document } = await this.run(['env', ...optionWords({ env: more })]);
    const variables = Object.entries(document['variables'] as Readonly<Record<string, string | null>>);
    return Object.fromEntries(variables.map(([name, value]) => [name, value ?? undefined]));
  }

  /**
   * The address of each node: `{ n1: '127.0.0.1:41001', … }`. Network faults affect these connections. Clients also
   * need the password of `url`.
   */
  async addresses(): Promise<Readonly<Record<string, string>>> {
    const { nodes } = await this.snapshot();
    return Object.fromEntries(
      nodes.flatMap(({ id, address }) => (address.client === null ? [] : [[id, address.client] as const])),
    );
  }

  /**
   * Runs any command line of replab, as text or as words. Throws ReplabError if it fails. Exit codes 1 and 2 of `diff`,
   * `expect` and `check` are results, and so is 8 of a `cas` that did not swap: see `exit`.
   */
  async run(line: string | readonly string[]): Promise<Ran> {
    return await run(typeof line === 'string' ? wordsOf(line) : line, { cluster: this.name });
  }

  kill(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['kill', ...nodes]);
  }

  stop(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['stop', ...nodes]);
  }

  start(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['start', ...nodes]);
  }

  restart(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['restart', ...nodes]);
  }

  pause(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['pause', ...nodes]);
  }

  resume(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['resume', ...nodes]);
  }

  /** Adds a node, waits until it has caught up, and returns its name. `bandwidth` slows the copy down: `1MB/s`. */
  async addNode(
    options: { readonly region?: string; readonly bandwidth?: string; readonly background?: boolean } = {},
  ): Promise<string> {
    return (await this.run(['node', 'add', ...optionWords(options)])).document['node'] as string;
  }

  /** Removes a node and its data. A leader hands over first. */
  removeNode(node: string): Promise<Ran> {
    return this.run(['node', 'rm', node]);
  }

  /** Makes a node the leader of a new epoch. */
  promote(node: string, options: { readonly shard?: number; readonly force?: boolean } = {}): Promise<Ran> {
    return this.run(['promote', node, ...optionWords(options)]);
  }

  /** Replaces the leader now, as if it had died. */
  failover(
    options: { readonly to?: string; readonly killOld?: boolean; readonly shard?: number } = {},
  ): Promise<Ran> {
    return this.run(['failover', ...optionWords(options)]);
  }

  /** Lets the leader hand over without a loss: to this node, or to the best follower. */
  switchover(node?: string, options: { readonly shard?: number } = {}): Promise<Ran> {
    return this.run(['switchover', ...(node === undefined ? [] : [node]), ...optionWords(options)]);
  }

  /** The acknowledged writes that are gone. A `count` of 0 means "none" only if `complete` is true. */
  async lost(): Promise<LostReport> {
    return (await this.run(['lost'])).document as unknown as LostReport;
  }

  /** Changes settings while the cluster runs: `{ sync: 'all', writeTimeout: '1s' }`. */
  set(settings: Settings): Promise<Ran> {
    return this.run(['set', ...optionWords(settings).map((word) => word.replace(/^--/, ''))]);
  }

  /** Runs anti-entropy between these nodes, or all, and all others. */
  repair(...nodes: readonly string[]): Promise<Ran> {
    return this.run(['repair', ...nodes]);
  }

  /** Separates groups of nodes, such as `n1,n2/n3`. Nodes that are not named form one more group. */
  partition(groups: string, options: FaultOptions = {}): Promise<Fault> {
    return this.#fault(['partition', groups], options);
  }

  /** Cuts one direction: `n1:n2` holds back the messages from n1 to n2, but not those from n2 to n1. */
  cut(link: string, options: FaultOptions = {}): Promise<Fault> {
    return this.#fault(['cut', link], options);
  }

  isolate(node: string, options: FaultOptions = {}): Promise<Fault> {
    return this.#fault(['isolate', node], options);
  }

  /** Changes a link: `{ delay: '50ms', jitter: '5ms', bandwidth: '1MB/s', loss: '1%', both: true, … }`. */
  link(link: string, options: FaultOptions): Promise<Fault> {
    return this.#fault(['link', link], options);
  }

  /** Makes nodes apply writes late or not at all: `lag('@followers', '2s')`, `lag('n2', { pause: true })`. */
  lag(
    nodes: string,
    by: Duration | (FaultOptions & { readonly pause: true }),
    options: FaultOptions = {},
  ): Promise<Fault> {
    return typeof by === 'string'
      ? this.#fault(['lag', nodes, by], options)
      : this.#fault(['lag', nodes], { ...by, ...options });
  }

  /**
   * Loses the next commit of your program, or the reply to it: `trap('lose-reply', { match: 'insert into orders' })`. The
   * writes of `client()` do not count. `wait('trapped')` waits until it has fired.
   */
  async trap(effect: TrapEffect, options: TrapOptions = {}): Promise<Trap> {
    const { events } = await this.#connection.recentSnapshot();
    const fault = await this.#fault(['trap', effect], options);
    const hit: Trap['hit'] = async () => {
      // A client can see its connection break before the supervisor hears of it. A fresh snapshot asks the proxy.
      await this.#connection.freshSnapshot();
      return findTrapHits((await this.events(events)).map(readEvent)).get(fault.id) ?? null;
    };
    return { ...fault, hit };
  }

  /** Starts any other fault by its command line: `fault('limit n1 100/s')`, `fault('disk n2 full')`. */
  fault(line: string, options: FaultOptions = {}): Promise<Fault> {
    return this.#fault(wordsOf(line), options);
  }

  /** Ends all faults. */
  heal(): Promise<Ran> {
    return this.run(['heal']);
  }

  /** Waits until the condition is true. Throws ReplabError `timeout`, which says what was missing. */
  wait(
    condition: ConditionName | 'writes',
    options: { readonly shard?: number; readonly timeout?: Duration } = {},
  ): Promise<Ran> {
    return this.run(['wait', condition, ...optionWords(options)]);
  }

  /** Evaluates a JSONata expression about the current state, as `replab expect` does. Null: neither true nor false. */
  async holds(expression: string, options: { readonly within?: Duration } = {}): Promise<boolean | null> {
    const { exit } = await this.run(['expect', expression, ...optionWords(options)]);
    return exit === 2 ? null : exit === 0;
  }

  /** The events after the one with the number `after`. */
  async events(after = 0): Promise<readonly StoredEvent[]> {
    const { document } = await this.run(['events', `--after=${after}`]);
    return document['items'] as readonly StoredEvent[];
  }

  /**
   * Returns the cluster to its state after `up`, with the data of `init` and `setup`, and without faults. This is much
   * faster than a new cluster. `empty` removes these data too.
   */
  reset(options: { readonly empty?: boolean } = {}): Promise<Ran> {
    return this.run(['reset', ...(options.empty === true ? ['--empty'] : [])]);
  }

  /** Ends all processes of the cluster and removes its data. A second call has no effect. */
  async down(): Promise<void> {
    this.#connection.close();
    const ended = await startCommandLine(['down'], { cluster: this.name }).ended;
    await this.#up?.ended;
    const error = errorIn(ended.document);
    if (error !== null && error.code !== 'no-such-cluster') throw error;
  }

  /** Takes the cluster down if this process started it. Otherwise only closes the connection. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#up === null) this.#connection.close();
    else await this.down();
  }

  async #fault(words: readonly string[], options: FaultOptions): Promise<Fault> {
    const { document } = await this.run([...words, ...optionWords(options)]);
    const { id, text } = document as unknown as Pick<Fault, 'id' | 'text'>;
    return {
      id,
      text,
      heal: async () => {
        const healed = (await this.run(['heal', id])).document['healed'] as readonly {
          readonly hit: HitView;
        }[];
        return healed[0]?.hit ?? null;
      },
    };
  }
}

withSourceStacks(Cluster);
withSourceStacks(Cluster.prototype);
// Unlike a handler, a monitor does not change how the process ends.
process.on('uncaughtExceptionMonitor', mapStackOf);

function throwItsError({ document }: Ran): never {
  throw errorIn(document) ?? new ReplabError('internal', { message: 'up ended without a cluster' });
}

function freshName(): string {
  return `t-${process.pid}-${randomBytes(3).toString('hex')}`;
}

function wordsOf(line: string): readonly string[] {
  const read = readCommandLine(line);
  if ('why' in read) throw new ReplabError('usage', { message: `This is not a command line: ${line}` });
  return read.words;
}

/** An empty command stands for `probe:` or `test:` in the options file. */
function programWords(command: readonly string[]): readonly string[] {
  return command.length === 0 ? [] : ['--', ...command];
}
