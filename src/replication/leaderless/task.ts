import { nodeList, type NodeId } from '../node-id.ts';
import type { Op, Outcome, Request } from '../request.ts';
import { planWrite } from '../write-plan.ts';
import { parseContext } from './context.ts';
import type { LeaderlessCore } from './core.ts';
import type { Asker } from './message.ts';
import { levelOf } from './levels.ts';
import type { VersionVector } from './siblings.ts';

/** Operations on the replicas of one key. */
type KeyOp = Extract<Op, { kind: 'get' | 'mget' | 'exists' | 'versions' | 'put' | 'del' }>;

/** An operation on one key after all checks, so that it can be carried out as its client asked. */
export interface Task {
  readonly asker: Asker;
  readonly request: Request;
  readonly op: KeyOp;
  readonly key: string;
  /** The versions that the client has read; null if the request does not name them. */
  readonly context: VersionVector | null;
  /** The nodes that take part. */
  readonly replicas: readonly NodeId[];
  /** The number of these nodes that must have the write, or answer the read. */
  readonly need: number;
  /** The number of these nodes that must answer a read, also the read with which some writes begin. */
  readonly answers: number;
  readonly untilMs: number;
}

type Refused = Extract<Outcome, { type: 'refused' }>;

export function taskOf(
  core: LeaderlessCore,
  asker: Asker,
  request: Request,
  untilMs: number,
): Task | Refused {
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
  const quorum = quorumOf(core, request, key);
  if (typeof quorum === 'string') return { type: 'refused', code: 'bad-quorum', detail: quorum };
  return { asker, request, op, key, context: context?.seen ?? null, ...quorum, untilMs };
}

/** The nodes that take part and the number of them that is needed, or the reason why the request is not possible. */
function quorumOf(
  core: LeaderlessCore,
  { op, level, replicas }: Request,
  key: string,
): Pick<Task, 'replicas' | 'need' | 'answers'> | string {
  const { settings } = core;
  const homes = core.homesOfKey(key);
  const isWriting = op.kind === 'put' || op.kind === 'del';
  if (isWriting && replicas !== undefined) return 'a write goes to all replicas of its key';
  const asked = replicas === undefined ? homes : [...new Set(replicas)];
  const stranger = asked.find((node) => !homes.includes(node));
  if (stranger !== undefined)
    return `${stranger} has no replica of this key: its replicas are ${nodeList(homes)}`;
  if (op.kind === 'versions' && level !== undefined) return 'this operation asks all replicas of the key';
  const usual = isWriting ? settings.w : replicas === undefined ? settings.r : asked.length;
  const need = level === undefined ? usual : levelOf(level, asked.length);
  if (need === null) return `\`${level}\` is not one, quorum, all or a number of replicas`;
  if (need === 0 || need > asked.length) {
    const has = replicas === undefined ? 'the key has' : 'it names';
    return `the request cannot wait for ${need} replicas, because ${has} ${asked.length}`;
  }
  // A level in the request counts for both steps of a write. So `one` works with a single home, and `all` finds all values.
  const answers = isWriting && level === undefined ? Math.max(settings.r, need) : need;
  return { replicas: asked, need, answers };
}

function unsupported(detail: string): Refused {
  return { type: 'refused', code: 'unsupported', detail };
}
