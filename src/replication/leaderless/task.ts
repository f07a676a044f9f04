/**
 * Turns a client's request into a *task*: checks it, and works out which nodes take part and how many must respond. For a
 * get of a key that is on n1, n2 and n3, with the level `quorum`, the read quorum is `[{ among: [n1, n2, n3], need: 2 }]`. A
 * quorum is a list of such groups, because `each-quorum` needs a majority in each region.
 */
import { parseContext } from '../causality/context.ts';
import { levelOf, levelsText, overlapOf, quorumOf, type Quorum } from '../requests/levels.ts';
import { nodeList, type NodeId } from '../node-id.ts';
import { isWrite, unsupported, type Op, type Refusal, type Request } from '../requests/request.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import { planWrite } from '../store/write-plan.ts';
import type { LeaderlessCore } from './core.ts';
import type { Asker } from './message.ts';
import { whyNotRegional, type LeaderlessSettings } from './settings.ts';

/** Operations on the replicas of one key. */
type KeyOp = Extract<Op, { kind: 'get' | 'mget' | 'exists' | 'versions' | 'put' | 'del' }>;

interface UnplacedTask {
  readonly asker: Asker;
  readonly request: Request;
  readonly op: KeyOp;
  readonly key: string;
  /** The versions that the client has read; null if the request does not name them. */
  readonly context: VersionVector | null;
  /** The settings at the start of the operation. */
  readonly settings: LeaderlessSettings;
  readonly untilMs: number;
}

/** An operation on one key after all checks, so that it can be carried out as its client asked. */
export interface Task extends UnplacedTask {
  /** The natural replicas of the key that take part. A write goes to all of them, whatever its level is. */
  readonly replicas: readonly NodeId[];
  /** The replicas that must have stored a write before the reply. For a read, they must have stored what it returns. */
  readonly writeQuorum: Quorum;
  /** The replicas that must respond to a read, including the read with which some writes begin. */
  readonly readQuorum: Quorum;
  readonly isSloppy: boolean;
  /** In a sloppy quorum, the nodes that may take part in place of suspected replicas, the first choice first. */
  readonly fallbacks: readonly NodeId[];
}

export function taskOf(
  core: LeaderlessCore,
  asker: Asker,
  request: Request,
  untilMs: number,
): Task | Refusal {
  const op = request.op as KeyOp;
  const keys = 'keys' in op ? op.keys : [op.key];
  if (keys.length !== 1) {
    return unsupported('each key has its own replicas, so this operation takes one key at a time');
  }
  const key = keys[0]!.toWellFormed();

  if (op.kind === 'put') {
    const plan = planWrite(op, () => null);
    if (!plan.ok) return { type: 'refused', code: plan.code };
  }

  const context = request.context === undefined ? null : parseContext(key, request.context);
  if (context?.clusterId !== core.clusterId && request.context !== undefined) {
    return unsupported(
      `\`${request.context}\` is not a context that a read of this key in this cluster returned`,
    );
  }

  const mistake = findLevelMistake(core, request, key);
  if (mistake !== null) return { type: 'refused', code: 'bad-quorum', detail: mistake };

  const { settings } = core;
  const task = placeTask(core, {
    asker,
    request,
    op,
    key,
    context: context?.seen ?? null,
    settings,
    untilMs,
  });
  if (op.kind === 'versions' || task.readQuorum.every(({ among }) => among.length > 0)) return task;
  const detail = `local-quorum needs a replica of the key in the region of ${core.self}`;
  return { type: 'refused', code: 'bad-quorum', detail };
}

/** Finds the nodes of an operation in the present layout. */
export function placeTask({ ring, self }: LeaderlessCore, task: UnplacedTask): Task {
  const { asker, request, op, key, context, settings, untilMs } = task;
  const { readers, writeSets, writers, standIns: fallbackOrder } = ring.placeKey(key);
  // `local-quorum` counts the region of the node that the client asked, even if that node has forwarded the request.
  const region = ring.regionOf(asker.kind === 'node' ? asker.node : self);
  const quorum = (defaultLevel: string, nodes: readonly NodeId[]): Quorum =>
    quorumOf(request.level ?? defaultLevel, nodes, ring.regionOf, region);
  const place = (
    replicas: readonly NodeId[],
    readQuorum: Quorum,
    writeQuorum: Quorum,
    isSloppy: boolean,
  ): Task => {
    let fallbacks = isSloppy ? fallbackOrder : [];
    // A fallback node that makes a write must also store it, so this node comes first.
    if (isWrite(op) && fallbacks.includes(self)) fallbacks = [...new Set([self, ...fallbacks])];
    return {
      asker,
      request,
      op,
      key,
      context,
      settings,
      untilMs,
      replicas,
      readQuorum,
      writeQuorum,
      isSloppy,
      fallbacks,
    };
  };

  const { readLevel, writeLevel, n } = settings;
  if (isWrite(op)) {
    // The read before a write needs r replicas, or w if that is more. A level in the request replaces both r and w. So
    // a write with `one` needs only one replica, and one with `all` reads the values of all.
    const writeAtReaders = quorum(writeLevel, readers);
    const readQuorum = quorum(readLevel, readers).concat(writeAtReaders);
    const writeQuorum =
      ring.layout.change === null ? writeAtReaders : writeSets.flatMap((nodes) => quorum(writeLevel, nodes));
    return place(writers, readQuorum, writeQuorum, settings.sloppy);
  }

  // Synchronous read repair waits until n - r + 1 replicas have the result, so that each later read of r replicas finds
  // it. With r = 1, these are all replicas.
  const isSync = settings.readRepair === 'sync';
  if (request.replicas !== undefined) {
    // A read of named replicas involves only these, and needs all of them unless it has a level.
    const named = [...new Set(request.replicas)];
    const readQuorum = quorum('all', named);
    const repairQuorum = readQuorum.map(({ among, need }) => ({
      among,
      need: Math.min(among.length, n - need + 1),
    }));
    return place(named, readQuorum, isSync ? repairQuorum : [], false);
  }
  const repairQuorum = isSync ? writeSets.flatMap((nodes) => overlapOf(quorum(readLevel, nodes))) : [];
  return place(
    writers,
    quorum(readLevel, readers),
    repairQuorum,
    settings.sloppyReads && op.kind !== 'versions',
  );
}

/** The reason why the level or the replicas of a request are not possible, or null. */
function findLevelMistake(
  { ring, settings }: LeaderlessCore,
  { op, level, replicas }: Request,
  key: string,
): string | null {
  if (level === undefined && replicas === undefined) return null;
  if (isWrite(op) && replicas !== undefined) return 'a write goes to all replicas of its key';

  const nodes = ring.placeKey(key).readers;
  const asked = replicas === undefined ? nodes : [...new Set(replicas)];
  const stranger = asked.find((node) => !nodes.includes(node));
  if (stranger !== undefined)
    return `${stranger} has no replica of this key: its replicas are ${nodeList(nodes)}`;

  if (op.kind === 'versions' && level !== undefined) return 'this operation asks all replicas of the key';
  const need = levelOf(level ?? 'all', asked.length);
  if (need === null) return `\`${level}\` is not ${levelsText}`;
  if (need === 0 || need > asked.length) {
    const has = replicas === undefined ? 'the key has' : 'it names';
    return `the request cannot wait for ${need} replicas, because ${has} ${asked.length}`;
  }
  return whyNotRegional(level ?? 'all', settings, ring.layout.nodes, ring.layout.regions);
}
