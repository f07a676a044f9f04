import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import {
  historyValues,
  ManualHistory,
  type RecordedEnd,
  type RecordedOp,
} from '../../../cluster/client/manual-history.ts';
import { keyRulesOf } from '../../../cluster/client/mode-rules.ts';
import { Session } from '../../../cluster/client/session.ts';
import { keptGuarantees } from '../../../cluster/client/session/guarantees.ts';
import type { Lost, SessionWrite } from '../../../cluster/client/session/contract.ts';
import type { HeldIdentity, IdentityRecord } from '../../../cluster/client/session/identity.ts';
import { samePosition, zeroPosition, type Position } from '../../../replication/log/position.ts';
import { type PositionView, positionView } from '../../../replication/log/position-view.ts';
import { selectNode } from '../../../cluster/client/selectors.ts';
import { explained } from '../../../modes/explain.ts';
import { shardOfOp, siblingsIn } from '../../../cluster/client/node-connection.ts';
import { endpointIn, shardFor, snapshotFor } from '../../../cluster/client/cluster-view.ts';
import { ReplabError, toReplabError, hasErrorCode } from '../../../cluster/control/errors/errors.ts';
import { regionOf } from '../../../model/regions.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { WriteOp } from '../../../replication/requests/request.ts';
import { formatShardPosition } from '../../../replication/log/token.ts';
import { count } from '../../../lib/text.ts';
import type { Context, CommandWords } from '../command.ts';
import {
  describeHolders,
  describeHoldersBriefly,
  holderFields,
  listParticipants,
  type HolderFields,
} from './holders.ts';
import { refuseReplicaOptions } from './replica-options.ts';
import { regionWords } from './completes.ts';
import { withCompletion, text, nodeOption } from '../params.ts';
import { guaranteesIn, sessionOptions, showsEpoch, tokenIn, type SessionWords } from './session-options.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { openClusterOf } from './with-cluster.ts';
import { wordOf } from '../../../cluster/control/errors/error-row.ts';
import { replicationModes } from '../../../replication/modes.ts';
import { asAppOption, writeAmongTraps } from './as-app.ts';
import { explainPosition } from './position-words.ts';

/** `--region`, an option of all commands on keys. */
export const regionOption = withCompletion(
  regionWords,
  text('NAME', "the client's region, which determines its latency; by default, none is added"),
);

/** The options of every write. */
export const writeOptions = {
  at: nodeOption('send the write only to this node, with no fallback'),
  region: regionOption,
  ...sessionOptions,
  'as-app': asAppOption,
};

export interface SessionInput extends SessionWords {
  readonly region: string | null;
  readonly 'as-app'?: boolean;
}

/** The user of a command on keys: the session, and the cluster's history of single commands. */
export interface User {
  readonly session: Session;
  readonly history: ManualHistory;
  readonly cluster: ClusterConnection;
}

/**
 * Opens the session of the user in `--as`, or an anonymous one, for one operation. The session of a named user is saved
 * for the next command.
 */
export async function withUser<T>(
  context: Context,
  input: SessionInput,
  use: (user: User) => Promise<T>,
): Promise<T> {
  const { as } = input;
  const asked = guaranteesIn(input);
  const showEpoch = showsEpoch(input);
  const cluster = await openClusterOf(context);
  let held: HeldIdentity | null = null;
  try {
    if (as !== null) held = await holdUser(as, cluster, context);
    const { dir, spec } = cluster;
    const history = new ManualHistory({
      dir,
      nodes: spec.nodes,
      incarnation: cluster.incarnation(),
      rules: keyRulesOf(cluster),
      as,
      process: takeProcess(held),
    });
    const session = new Session(cluster, {
      as,
      guarantees: keptGuarantees(asked, cluster, input.guarantee === null),
      showEpoch,
      asApp: input['as-app'] === true,
      region: input.region,
      waitMs: input.wait,
      state: held?.record?.state ?? null,
      rng: context.rng,
      keep: (state, done) => {
        if (held !== null)
          keepUser(held, { state, process: done ? history.process : null }, { cluster, done });
      },
    });
    try {
      if (input.token !== null) session.learn(await tokenIn(context, input.token, cluster));
      return await use({ session, history, cluster });
    } catch (error) {
      throw await explained(error, cluster, endpointIn(cluster, input.region));
    } finally {
      session.close();
    }
  } finally {
    held?.release();
    cluster.close();
  }
}

/**
 * Imports the code only for a named user: the lock on a session uses SQLite, which other commands should not have to
 * load.
 */
async function holdUser(as: string, cluster: ClusterConnection, context: Context): Promise<HeldIdentity> {
  const { holdIdentity } = await import('../../../cluster/client/session/identity.ts');
  return holdIdentity({ cluster, as, withinMs: context.timeoutMs, signal: context.signal });
}

/**
 * Takes the process number of the user in the history, until the operation has ended. If this command is killed, its
 * operation stays open in the history, and a process does only one operation at a time. So the next command must not
 * use the same number. Null: a new number.
 */
function takeProcess(held: HeldIdentity | null): number | null {
  if (held?.record == null) return null;
  const { process, state } = held.record;
  try {
    held.keep({ state, process: null });
    return process;
  } catch {
    return null;
  }
}

/**
 * Saves the session. If that fails after the operation was done, the error is `not-saved`, because the operation stays
 * done.
 */
function keepUser(
  held: HeldIdentity,
  record: IdentityRecord,
  { cluster, done }: { readonly cluster: ClusterConnection; readonly done: boolean },
): void {
  try {
    held.keep(record);
  } catch (error) {
    if (!done) throw error;
    const { detail } = toReplabError(error).facts;
    throw new ReplabError('not-saved', { cluster: cluster.name, name: 'a session', detail: detail ?? null });
  }
}

export interface Written {
  readonly answered: SessionWrite;
  /** The fields that `--json` shows for every write. */
  readonly json: HolderFields & {
    readonly cluster: string;
    readonly node: NodeId;
    readonly shard: number;
    readonly at: PositionView | null;
    /** Null: the nodes run the user's program, which does not tell. */
    readonly copies: number | null;
    readonly of: number;
    readonly as: string | null;
    /** The number of the write in its session, which is its idempotency key. Real engines have none. */
    readonly seq: number | null;
    readonly lost: readonly Lost[];
  };
  /**
   * `1@n1/3, on 2 of 3 nodes`, or `confirmed by 2 of 3 replicas` if there is no leader. If nothing was written, it is
   * `nothing changed`.
   */
  readonly receipt: string;
  /** `ok`, the receipt, and `more`. A brief text has no position, and names the replicas if it has nothing else to say. */
  confirm(this: void, style: Style, more?: string): string;
  /** A line that explains the position in the receipt to a new user. */
  readonly legend: (style: Style) => string | null;
  /** Tells of lost writes of the session, or else of a trap that let the write pass. It may be empty. */
  readonly note: string;
  /** Whether a deletion left values that its user had not read; null in a mode where that cannot happen. */
  readonly hasOthers: boolean | null;
  /** The key keeps a newer value than this write, so the write is already lost. */
  readonly isOverruled: boolean;
}

export interface WriteInput extends SessionInput {
  readonly at: string | null;
  readonly w?: string | null;
}

/**
 * Writes keys, and records the write as `recorded` in the history. If the write takes long, the progress line names the
 * nodes that it waits for.
 */
export async function writeKeys(
  context: Context,
  op: WriteOp,
  recorded: RecordedOp,
  input: WriteInput,
  ended: (done: SessionWrite) => RecordedEnd['type'] = () => 'ok',
): Promise<Written> {
  return withUser(context, input, async ({ session, history, cluster }) => {
    refuseReplicaOptions({ w: input.w }, cluster);
    const [{ rules, descriptor }, { replicas: of, hasContexts }] = [cluster.kind, keyRulesOf(cluster)];
    const hasLeader = (rules.leader ?? rules.regional) !== undefined;
    const shard = shardOfOp(op, cluster.spec.shards);
    const at = input.at === null ? null : await nodeNamed(input.at, cluster, shard, context);
    const region = at === null ? input.region : null;
    // This comes first, because a failed question must not turn an acknowledged write into an error.
    const outage =
      region === null ? null : rules.regional?.describeOutage(await cluster.recentSnapshot(), region);
    const { hidesReplication } = cluster.kind.engine;
    const awaited =
      at ?? (rules.leader !== null ? 'the leader' : hidesReplication ? 'a node' : 'the replicas');
    context.progress(`waiting for ${awaited} to acknowledge the write`);
    const parts = typeof input.w === 'string' ? { level: input.w } : {};
    const write = () =>
      session.write(op, { at, withinMs: context.timeoutMs, parts }).catch((error: unknown) => {
        throw withNeededMode(error, op, cluster);
      });
    const sent = hasContexts ? session.nameContext(op) : undefined;
    const record = () =>
      history.record(recorded, write, (done) => toRecordedEnd(done, recorded, ended(done), sent));
    const { done: answered, trapNote } = await writeAmongTraps(cluster, input['as-app'] === true, record);
    const position = viewAnswerPosition(cluster, answered.at);
    const { node, copies, lost } = answered;
    const holders = holderFields(answered, cluster.spec);
    const seq = session.as === null || !descriptor.accepted.parts.includes('seq') ? null : answered.seq;
    const where = cluster.spec.shards === 1 ? '' : `, shard ${shard}`;
    const why =
      typeof outage === 'string' && regionOf(cluster.spec.regions, node) !== region ? `; ${outage}` : '';
    // Without a leader, the deletion of a key that no replica knows writes nothing.
    const isIdle =
      op.kind === 'del' &&
      !rules.hasCommonLog &&
      (position === null ? copies === 0 : samePosition(answered.at, zeroPosition));
    const isCounted = !hidesReplication;
    const spread = !isCounted
      ? 'copies not known'
      : `${hasLeader ? 'on' : 'confirmed by'} ${copies} of ${count(of, hasLeader ? 'node' : 'replica')}${describeHolders(holders)}${where}${why}`;
    const isSimple = isCounted && !hasLeader && of > 1 && !holders.standIns?.length && where + why === '';
    const names = isSimple ? describeHoldersBriefly(holders) : null;
    return {
      answered,
      json: {
        cluster: cluster.name,
        node,
        shard,
        at: position,
        copies: isCounted ? copies : null,
        of,
        as: session.as,
        seq,
        lost,
        ...holders,
      },
      ...describeReceipt(isIdle ? null : nameWrite(cluster, answered), spread, names),
      legend: (style) => explainPosition(cluster.kind, position, isBrief(style)),
      note: lostNote(lost) || trapNote,
      hasOthers: rules.leavesValues?.(op, answered) ?? null,
      isOverruled: rules.isOverruled(cluster.spec, op, answered),
    };
  });
}

function toRecordedEnd(
  done: SessionWrite,
  { value }: RecordedOp,
  type: RecordedEnd['type'],
  context: string | undefined,
): RecordedEnd {
  return {
    type,
    value: historyValues(siblingsIn(done)) ?? value,
    node: done.node,
    at: formatShardPosition(done.shard, done.at),
    replicas: listParticipants(done),
    result: done.result.kind === 'integer' ? done.result.value : undefined,
    context,
  };
}

/** `name` is null if nothing was written. `spread` counts the copies, and `names` can stand for it in a brief text. */
function describeReceipt(
  name: string | null,
  spread: string,
  names: string | null,
): Pick<Written, 'receipt' | 'confirm'> {
  const receipt = name === null ? 'nothing changed' : `${name}, ${spread}`;
  return {
    receipt,
    confirm(style, more = '') {
      if (!isBrief(style) || name === null) return writtenText(receipt, style) + more;
      return names === null || more !== '' ? `ok, ${spread}${more}` : `ok, on ${names}`;
    },
  };
}

/** A node refuses an operation that its mode lacks, but does not know the other modes. */
function withNeededMode(error: unknown, op: WriteOp, { kind }: ClusterConnection): unknown {
  if (!hasErrorCode(error, 'unsupported') || kind.descriptor.accepted.operations.includes(op.kind))
    return error;
  const able = replicationModes
    .filter(({ accepted }) => accepted.operations.includes(op.kind))
    .map(({ name }) => name);
  const nodes = replicationModes.some((mode) => mode === kind.descriptor) ? '' : ' on the built-in nodes';
  const why = kind.descriptor.accepted.without?.[op.kind];
  const detail = `\`${op.kind}\` needs the mode ${able.join(' or ')}${nodes}${why === undefined ? '' : `. In the mode ${kind.descriptor.name}, ${why}`}`;
  return new ReplabError('unsupported', { ...error.given, detail, neededMode: able[0] ?? null });
}

/** Null where answers have no position. */
export function viewAnswerPosition({ kind }: ClusterConnection, at: Position): PositionView | null {
  return kind.rules.lacksPositions ? null : positionView(at);
}

/** The position of a write; without one, the node stands for it. */
export function nameWrite(
  cluster: ClusterConnection,
  { at, node }: Pick<SessionWrite, 'at' | 'node'>,
): string {
  return viewAnswerPosition(cluster, at)?.text ?? node;
}

/** A note about the writes that the session had seen and that the cluster has lost. */
export function lostNote(lost: readonly Lost[]): string {
  return lost
    .map(
      ({ token, forkedAt, perhaps }) =>
        `the cluster ${perhaps ? 'may have lost' : 'lost'} the write ${token}, which this session had seen: the log has other entries after ${forkedAt}`,
    )
    .join('; ');
}

/**
 * For a role such as `@leader`, this asks the nodes, and the role in the shard of the key counts. For the name of a
 * node, any snapshot is enough.
 */
export async function nodeNamed(
  selector: string,
  cluster: ClusterConnection,
  shard: number,
  { rng }: Context,
): Promise<NodeId> {
  const snapshot = await snapshotFor(selector, cluster);
  return selectNode(selector, shardFor(selector, snapshot, shard), { rng });
}

/** The command that shows a key. */
export function effectCheckOfKey(key: string): CommandWords {
  return ['get', wordOf(key)];
}

export function writtenText(receipt: string, style: Style): string {
  return `${style.good('ok')} ${receipt}`;
}
