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
  /** The homes that take part. */
  readonly replicas: readonly NodeId[];
  /** The homes that must have the write before the answer. For a read: those that must have what it shows. */
  readonly need: Quorum;
  /** The homes that must answer a read, also the read with which some writes begin. */
  readonly answers: Quorum;
  readonly isSloppy: boolean;
  /** The nodes that may take part in place of homes, the first choice first. */
  readonly standIns: readonly NodeId[];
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
  if (op.kind === 'versions' || task.answers.every(({ among }) => among.length > 0)) return task;
  const detail = `local-quorum needs a replica of the key in the region of ${core.self}`;
  return { type: 'refused', code: 'bad-quorum', detail };
}

/** Finds the nodes of an operation in the present layout. */
export function placeTask({ ring, self }: LeaderlessCore, task: UnplacedTask): Task {
  const { asker, request, op, key, context, settings, untilMs } = task;
  const { readers, writeSets, writers, standIns: others } = ring.placeKey(key);
  const region = ring.regionOf(asker.kind === 'node' ? asker.node : self);
  const quorum = (usual: string, homes: readonly NodeId[]): Quorum =>
    quorumOf(request.level ?? usual, homes, ring.regionOf, region);
  const place = (replicas: readonly NodeId[], answers: Quorum, need: Quorum, isSloppy: boolean): Task => {
    let standIns = isSloppy ? others : [];
    // A stand-in that makes a write must keep it.
    if (isWrite(op) && standIns.includes(self)) standIns = [...new Set([self, ...standIns])];
    return {
      asker,
      request,
      op,
      key,
      context,
      settings,
      untilMs,
      replicas,
      answers,
      need,
      isSloppy,
      standIns,
    };
  };
  const { readLevel, writeLevel, n } = settings;
  if (isWrite(op)) {
    // A level in the request counts for both steps of a write. So `one` works with a single home, and `all` finds all values.
    const atReaders = quorum(writeLevel, readers);
    const answers = quorum(readLevel, readers).concat(atReaders);
    return place(
      writers,
      answers,
      ring.layout.change === null ? atReaders : writeSets.flatMap((homes) => quorum(writeLevel, homes)),
      settings.sloppy,
    );
  }
  const isSync = settings.readRepair === 'sync';
  if (request.replicas !== undefined) {
    const named = [...new Set(request.replicas)];
    const answers = quorum('all', named);
    const held = answers.map(({ among, need }) => ({ among, need: Math.min(among.length, n - need + 1) }));
    return place(named, answers, isSync ? held : [], false);
  }
  const held = isSync ? writeSets.flatMap((homes) => overlapOf(quorum(readLevel, homes))) : [];
  return place(writers, quorum(readLevel, readers), held, settings.sloppyReads && op.kind !== 'versions');
}

/** The reason why the level or the replicas of a request are not possible, or null. */
function findLevelMistake(
  { ring, settings }: LeaderlessCore,
  { op, level, replicas }: Request,
  key: string,
): string | null {
  if (level === undefined && replicas === undefined) return null;
  if (isWrite(op) && replicas !== undefined) return 'a write goes to all replicas of its key';
  const homes = ring.placeKey(key).readers;
  const asked = replicas === undefined ? homes : [...new Set(replicas)];
  const stranger = asked.find((node) => !homes.includes(node));
  if (stranger !== undefined)
    return `${stranger} has no replica of this key: its replicas are ${nodeList(homes)}`;
  if (op.kind === 'versions' && level !== undefined) return 'this operation asks all replicas of the key';
  const need = levelOf(level ?? 'all', asked.length);
  if (need === null) return `\`${level}\` is not ${levelsText}`;
  if (need === 0 || need > asked.length) {
    const has = replicas === undefined ? 'the key has' : 'it names';
    return `the request cannot wait for ${need} replicas, because ${has} ${asked.length}`;
  }
  return whyNotRegional(level ?? 'all', settings, ring.layout.nodes, ring.layout.regions);
}
