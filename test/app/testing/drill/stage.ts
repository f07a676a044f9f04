/** A cluster, a server and its probes in memory, for the parts of a trial. They need virtual time. */
import { clusterWords, type DropCounts } from '../../../../src/app/testing/drill/drilled-cluster.ts';
import { Prober } from '../../../../src/app/testing/drill/prober.ts';
import type { ProbeRun } from '../../../../src/app/testing/drill/recovery.ts';
import type { FaultParts } from '../../../../src/app/testing/drill/scenario-fault.ts';
import { drillScenarios, type ScenarioName } from '../../../../src/app/testing/drill/scenarios.ts';
import { ScenarioStop } from '../../../../src/app/testing/drill/verdicts.ts';
import type { GateRule, WaitingRequest } from '../../../../src/model/query-gate.ts';
import { elapse, inVirtualTime, nowMs } from './virtual-time.ts';

/** Gives the exit code of one probe. */
export type Probe = (stage: Stage, run: ProbeRun) => number | Promise<number>;

export interface StageOptions {
  readonly probe?: Probe;
  readonly scenario?: ScenarioName;
  readonly withinMs?: number;
  readonly outageMs?: number;
  readonly checks?: readonly string[];
  readonly isAskedFor?: boolean;
  /** Which of two stores the scenario breaks. */
  readonly store?: 'main' | 'second';
  readonly cluster?: Partial<FakeCluster>;
  readonly gate?: Partial<FakeGate>;
  readonly server?: Partial<FakeServer>;
  readonly closedPortsRefuse?: boolean;
}

/** A sound probe of a sound server: it takes 10 ms, and fails unless the server has written. */
export async function request({ server, cluster }: Stage): Promise<number> {
  await elapse(10);
  return server.isUp && (await cluster.commit()) ? 0 : 1;
}

export async function hang(): Promise<number> {
  await elapse(Infinity);
  return 0;
}

export function onStage<T>(options: StageOptions, work: (stage: Stage) => Promise<T>): Promise<T> {
  return inVirtualTime(() => work(buildStage(options)), options);
}

/** Null if `work` succeeds, and else its ScenarioStop as `kind: reason`. */
export function stopOf(work: Promise<unknown>): Promise<string | null> {
  return work.then(() => null, describeStop);
}

export function describeStop(stop: unknown): string | null {
  if (stop === null) return null;
  if (stop instanceof ScenarioStop) return `${stop.kind}: ${stop.message}`;
  throw stop as Error;
}

/** The `FaultParts` of a trial, and its lines of progress. */
export interface Stage extends Omit<FaultParts, 'cluster' | 'otherStore' | 'server'> {
  readonly cluster: FakeCluster;
  readonly otherStore: FakeCluster | undefined;
  readonly server: FakeServer;
  readonly isChecked: (check: string) => boolean;
  readonly isNamed: (check: string) => boolean;
  readonly lines: readonly string[];
}

function buildStage({ probe = request, scenario = 'switchover', store, ...options }: StageOptions): Stage {
  const cluster = Object.assign(
    new FakeCluster(),
    { hasStaleAddress: scenario === 'stale-dns' },
    options.cluster,
  );
  Object.assign(cluster.gate, options.gate);
  const lines: string[] = [];
  const stage: Stage = {
    database: cluster,
    cluster,
    otherStore: store && new FakeCluster(),
    isSecondStore: store === 'second',
    server: Object.assign(new FakeServer(), options.server),
    prober: new FakeProber(cluster, (run) => probe(stage, run)),
    scenario: drillScenarios[scenario],
    withinMs: options.withinMs ?? 4000,
    outageMs: options.outageMs ?? null,
    count: null,
    isAskedFor: options.isAskedFor ?? false,
    isChecked: (check) => check === 'busy-loop' || stage.isNamed(check),
    isNamed: (check) => options.checks?.includes(check) ?? false,
    lines,
    progress: (line) => void lines.push(line),
  };
  return stage;
}

/** Replaces the two methods that start processes. */
class FakeProber extends Prober {
  readonly #cluster;
  readonly #probe;

  constructor(cluster: FakeCluster, probe: (run: ProbeRun) => number | Promise<number>) {
    super([], { variables: {}, dir: '', signal: new AbortController().signal }, cluster, () => 0);
    this.#cluster = cluster;
    this.#probe = probe;
  }

  override async single(withinMs = this.patienceMs) {
    const run = this.#start(null);
    await this.until(() => run.exit !== null, withinMs);
    return run;
  }

  override hold(count: number, work: () => Promise<void>) {
    return this.#cluster.cutClients('hold', async () => {
      const burst = count > 1 ? this.probes.length + 1 : null;
      const runs = Array.from({ length: count }, () => this.#start(burst));
      await this.wait();
      await work();
      return runs;
    });
  }

  #start(burst: number | null) {
    const run: ProbeRun = {
      number: this.probes.length + 1,
      burst,
      fromMs: this.nowMs,
      toMs: null,
      exit: null,
    };
    this.probes.push(run);
    void (async () => {
      [run.exit, run.toMs] = [await this.#probe(run), this.nowMs];
      if (run.exit !== 0) this.output.failed = 'Error: status 500';
    })();
    return run;
  }
}

class FakeServer {
  exit: number | null = null;
  restarter: { isOn: boolean; count: number } | null = null;
  mayBeWorker = false;
  listens = true;
  starts = 1;
  /** Why the next start fails. */
  unready: string | null = null;
  #isStopped = false;
  #text = '';
  readonly output = { size: 0, read: (since = 0) => this.#text.slice(since) };

  get isUp() {
    return !this.#isStopped && this.exit === null;
  }

  log(line: string) {
    this.#text += `${line}\n`;
    this.output.size = this.#text.length;
  }

  async findCrash() {
    if (this.exit !== null) return `the server ended with exit ${this.exit}`;
    return this.listens ? null : 'the server no longer listens at its port';
  }

  async stop() {
    this.#isStopped = true;
  }

  async start() {
    this.starts += 1;
    this.#isStopped = this.unready !== null;
    return this.unready;
  }
}

/** Has the fields of `GateView`. */
class FakeGate {
  kinds: string[] = [];
  sizes: number[] = [];
  requests = 0;
  held = 0;
  logins = 0;
  fromProbes = 0;
  readOnly = 0;
  keepaliveMs: number | null = null;
  waiting: readonly WaitingRequest[] = [];
  holds: GateRule['holds'] = null;
  /** Each rule with its second, such as `a#1 at 0s`. */
  readonly rules: string[] = [];
  #matches = 0;

  set({ holds }: GateRule) {
    [this.holds, this.held, this.logins, this.#matches] = [holds, 0, 0, 0];
    if (holds === null) [this.kinds, this.sizes] = [[], []];
    const isTarget = holds !== null && typeof holds === 'object';
    const name = isTarget ? `${'kind' in holds ? holds.kind : 'other'}#${holds.nth}` : (holds ?? 'none');
    this.rules.push(`${name} at ${Math.floor(nowMs() / 1000)}s`);
  }

  /** Takes a request of the server, and says whether it gets no answer. No connection is older than the rule. */
  holdsBack(kind: string): boolean {
    const { holds } = this;
    if (holds === null) this.kinds.push(kind);
    if (holds === null) this.sizes.push(kind.length);
    if (holds === null || holds === 'old') return false;
    if (holds === 'unacknowledged' && this.held > 0) return false;
    if (typeof holds === 'object') {
      const isMatch = 'kind' in holds ? holds.kind === kind : !holds.except.includes(kind);
      if (!isMatch || (this.#matches += 1) !== holds.nth) return false;
    }
    this.held += 1;
    if (kind === 'login') this.logins += 1;
    return true;
  }
}

/** n1 leads, and n2 is the next leader. A switchover takes 500 ms, and all other orders no time. */
class FakeCluster {
  readonly leader = 'n1';
  readonly followers = ['n2', 'n3'];
  words = clusterWords;
  allowsHungHeartbeats = false;
  elects = false;
  isAsynchronous = true;
  syncTimeoutMs = 0;
  dropsPackets = false;
  onStep = (_text: string) => {};

  /** The orders and faults so far. */
  readonly calls: string[] = [];
  readonly gate = new FakeGate();
  writer: string | null = 'n1';
  position = { epoch: '1@n1', index: 0 };
  use = { address: true, followers: false, nodes: false, connections: 1 };
  connections = { opened: 1, atOldLeader: 0 };
  drops: Partial<DropCounts> = {};
  /** The steps that the present trace gets. */
  traced: object[] = [];
  hasStaleAddress = false;
  isVisited = true;
  /** The time from the first write of a new leader until its followers have joined. */
  rejoinMs = 0;
  isLoading = false;
  isIsolated = false;
  isCut = false;
  areFollowersCut = false;
  #held: Promise<void> | undefined;

  /** A write of the server. Under the rule `all`, it needs a new connection. A held request times out after 200 ms. */
  async commit(): Promise<boolean> {
    await this.#held;
    if (this.gate.holdsBack(this.gate.holds === 'all' ? 'login' : 'write'))
      return elapse(200).then(() => false);
    const isAtOldLeader = this.hasStaleAddress && this.writer !== this.leader;
    if (this.writer === null || isAtOldLeader || this.isCut || this.isLoading) return false;
    this.position.index += 1;
    return true;
  }

  async write(_withinMs: number) {
    await elapse(5);
    return this.writer;
  }

  async order(action: string, nodes: readonly string[]) {
    this.#step(`${action} ${nodes.join(' ')}`);
    if (nodes.includes(this.writer ?? this.leader)) this.writer = action === 'start' ? this.leader : null;
  }

  async replaceLeader() {
    if (!this.elects) this.#step('failover');
    this.#promote();
  }

  async switchOver() {
    this.#step('switchover');
    this.writer = null;
    await elapse(500);
    this.#promote();
    await elapse(this.rejoinMs);
  }

  async restoreLeader() {
    this.writer = this.leader;
    return true;
  }

  async moveAddress() {
    this.#step('the address moves');
    this.hasStaleAddress = false;
  }

  async cutClients<T>(way: string, work: () => Promise<T>, to?: readonly string[]) {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.calls.push(`${way} clients${to ? ` of ${to.join(' ')}` : ''}`);
    if (way === 'hold') this.#held = promise;
    else [this.isCut, this.areFollowersCut] = [to === undefined, true];
    return await work().finally(() =>
      way === 'hold' ? resolve() : (this.isCut = this.areFollowersCut = false),
    );
  }

  async cutReplication<T>(work: () => Promise<T>) {
    this.isIsolated = true;
    this.#step('isolate n1');
    return await work().finally(() => (this.isIsolated = false));
  }

  async whileLoading(work: () => Promise<void>) {
    this.isLoading = true;
    await work().finally(() => (this.isLoading = false));
  }

  async watchDrops() {
    return async () => ({ yes: 0, perhaps: 0, no: 0, unknown: null, ...this.drops });
  }

  async trace(work: () => Promise<void>) {
    this.traced = [];
    await work();
    return this.traced;
  }

  settle = async () => void this.calls.push('settle');
  requireReadOnly = async (node: string) => void this.calls.push(`write at ${node}`);
  isOldLeaderVisited = async () => this.isVisited;
  isOldLeaderBusiest = async () => false;
  hasSameLeader = async () => this.writer === this.leader;
  setGate = async (rule: GateRule) => this.gate.set(rule);
  viewGate = async () =>
    Object.assign({}, this.gate, { kinds: [...this.gate.kinds], sizes: [...this.gate.sizes] });
  readPosition = async () => (this.writer === null ? null : { ...this.position });
  hasConnected = async () => true;
  readUse = async () => this.use;
  countConnections = async () => this.connections;
  listLiveNodes = async () => [this.leader, ...this.followers];

  #step(text: string) {
    this.calls.push(text);
    this.onStep(text);
  }

  #promote() {
    this.writer = 'n2';
    this.position.epoch = '2@n2';
  }
}
