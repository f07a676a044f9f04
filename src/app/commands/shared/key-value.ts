/**
 * What the commands on keys (`put`, `get`, `del` and others) share. `withUser` opens the user's session, and `writeKeys`
 * makes a write in it, records it in the history that `replab check` examines, and builds its receipt:
 *
 *     $ replab put x 1 --as alice
 *     ok 1@n1/3, on 1 of 3 nodes                             with a leader: entry 3 of the log, in epoch 1 of the leader n1
 *     ok 0@n1/1, confirmed by 2 of 3 replicas (n1 and n3)    in a leaderless cluster
 *
 * A session remembers what its user has written and read, for guarantees such as read-your-writes. It must outlive the
 * command, so the session of a named user (`--as`) is locked and loaded before the operation, and saved after it.
 * `cluster.kind` describes the cluster's replication mode (`rules`, `descriptor`) and its database (`engine`).
 */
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
import type { Context, CommandWords } from '../../cli/command.ts';
import {
  describeHolders,
  describeHoldersBriefly,
  holderFields,
  listParticipants,
  type HolderFields,
} from './holders.ts';
import { refuseReplicaOptions } from './replica-options.ts';
import { regionWords } from '../../cli/cluster-words.ts';
import { withCompletion, text, nodeOption } from '../../cli/params.ts';
import { guaranteesIn, sessionOptions, showsEpoch, tokenIn, type SessionWords } from './session-options.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { openClusterOf } from './with-cluster.ts';
import { wordOf } from '../../../cluster/control/errors/error-definition.ts';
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
    if (as !== null) held = await lockUser(as, cluster, context);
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
      // Adds the cause that the cluster shows, such as a node that is paused.
      throw await explained(error, cluster, endpointIn(cluster, input.region));
    } finally {
      session.close();
    }
  } finally {
    held?.release();
    cluster.close();
  }
}

/** Locks and loads a saved session. The import is lazy, because the lock needs SQLite, which other commands need not load. */
async function lockUser(as: string, cluster: ClusterConnection, context: Context): Promise<HeldIdentity> {
  const { holdIdentity } = await import('../../../cluster/client/session/identity.ts');
  return holdIdentity({ cluster, as, withinMs: context.timeoutMs, signal: context.signal });
}

/**
 * In a history, each client has a process number, and only one open operation at a time. This takes the user's number out
 * of the saved session until the operation has ended. If the command is killed, its operation stays open, and the next
 * command finds no number to reuse. Null: the history assigns a new one.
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

/** Saves the session. A failure after the operation (`done`) becomes `not-saved`, because the operation stays done. */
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
    /** The number of replicas of the key. */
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
  /** The line to print: `ok`, the receipt, and `more`. */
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
 * Runs `op`, and records it as `recorded` in the history. `ended` gives the outcome to record for an acknowledged write,
 * such as `fail` for a compare-and-set that has not swapped.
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
    const { rules, descriptor, engine } = cluster.kind;
    const { replicas, hasContexts } = keyRulesOf(cluster);
    const shard = shardOfOp(op, cluster.spec.shards);
    const at = input.at === null ? null : await nodeNamed(input.at, cluster, shard, context);

    // If the client's region has no leader, the receipt says why another region has taken the write. The cluster is asked
    // before the write, because a failure to ask must not turn an acknowledged write into an error.
    const region = at === null ? input.region : null;
    const outage =
      region === null ? null : rules.regional?.describeOutage(await cluster.recentSnapshot(), region);

    context.progress(`waiting for ${at ?? nameAcknowledger(cluster)} to acknowledge the write`);
    const parts = typeof input.w === 'string' ? { level: input.w } : {};
    // Where keys have version vectors, the history also records which versions the write replaces.
    const replacedVersions = hasContexts ? session.nameContext(op) : undefined;
    const write = (): Promise<SessionWrite> =>
      session.write(op, { at, withinMs: context.timeoutMs, parts }).catch((error: unknown) => {
        throw withNeededMode(error, op, cluster);
      });
    const toEnd = (done: SessionWrite): RecordedEnd =>
      toRecordedEnd(done, recorded, ended(done), replacedVersions);
    const writeAndRecord = (): Promise<SessionWrite> => history.record(recorded, write, toEnd);

    // A trap is a fault that breaks a connection at a commit. The error or `trapNote` says how one has affected this write.
    const asApp = input['as-app'] === true;
    const { done: answered, trapNote } = await writeAmongTraps(cluster, asApp, writeAndRecord);

    const { node, copies, lost } = answered;
    const position = viewAnswerPosition(cluster, answered.at);
    const holders = holderFields(answered, cluster.spec);
    const hasSeq = session.as !== null && descriptor.accepted.parts.includes('seq');

    // Without a leader, the deletion of a key that no replica knows writes nothing.
    const isEmptyAnswer = position === null ? copies === 0 : samePosition(answered.at, zeroPosition);
    const wroteNothing = op.kind === 'del' && !rules.hasCommonLog && isEmptyAnswer;
    const name = wroteNothing ? null : nameWrite(cluster, answered);

    let remarks = cluster.spec.shards === 1 ? '' : `, shard ${shard}`;
    if (typeof outage === 'string' && regionOf(cluster.spec.regions, node) !== region)
      remarks += `; ${outage}`;
    const copiesText = describeCopies(cluster, { copies, replicas, holders, remarks });

    return {
      answered,
      json: {
        cluster: cluster.name,
        node,
        shard,
        at: position,
        copies: engine.hidesReplication ? null : copies,
        of: replicas,
        as: session.as,
        seq: hasSeq ? answered.seq : null,
        lost,
        ...holders,
      },
      ...describeReceipt(name, copiesText),
      legend: (style) => explainPosition(cluster.kind, position, isBrief(style)),
      note: lostNote(lost) || trapNote,
      hasOthers: rules.leavesValues?.(op, answered) ?? null,
      isOverruled: rules.isOverruled(cluster.spec, op, answered),
    };
  });
}

function nameAcknowledger({ kind }: ClusterConnection): string {
  if (kind.rules.leader !== null) return 'the leader';
  return kind.engine.hidesReplication ? 'a node' : 'the replicas';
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
    // The deletion of an absent key is in no log, so no fork can lose it.
    floor: done.result.kind === 'count' && done.result.count === 0 ? undefined : done.floor,
    replicas: listParticipants(done),
    result: done.result.kind === 'integer' ? done.result.value : undefined,
    context,
  };
}

interface CopiesText {
  /** `on 2 of 3 nodes`, or `confirmed by 2 of 3 replicas (n1 and n3)`. */
  readonly counted: string;
  /** Only the names of the replicas. Null unless they say all that matters. */
  readonly names: string | null;
}

function describeCopies(
  { kind }: ClusterConnection,
  facts: { copies: number; replicas: number; holders: HolderFields; remarks: string },
): CopiesText {
  const { copies, replicas, holders, remarks } = facts;
  // The nodes may run the user's own program, which does not report its copies.
  if (kind.engine.hidesReplication) return { counted: 'copies not known', names: null };

  const details = describeHolders(holders) + remarks;
  const hasLeader = (kind.rules.leader ?? kind.rules.regional) !== undefined;
  if (hasLeader) return { counted: `on ${copies} of ${count(replicas, 'node')}${details}`, names: null };

  // A stand-in takes a write in place of a replica that cannot be reached (a sloppy quorum).
  const namesSuffice = replicas > 1 && !holders.standIns?.length && remarks === '';
  return {
    counted: `confirmed by ${copies} of ${count(replicas, 'replica')}${details}`,
    names: namesSuffice ? describeHoldersBriefly(holders) : null,
  };
}

/** `name` is that of `nameWrite`, or null if nothing was written. The brief style, which labs use, omits it. */
function describeReceipt(
  name: string | null,
  { counted, names }: CopiesText,
): Pick<Written, 'receipt' | 'confirm'> {
  const receipt = name === null ? 'nothing changed' : `${name}, ${counted}`;
  return {
    receipt,
    confirm(style, more = '') {
      if (!isBrief(style) || name === null) return writtenText(receipt, style) + more;
      return names === null || more !== '' ? `ok, ${counted}${more}` : `ok, on ${names}`;
    },
  };
}

/** Adds to an `unsupported` error which modes have the operation. The node that refuses it does not know the other modes. */
function withNeededMode(error: unknown, op: WriteOp, { kind }: ClusterConnection): unknown {
  const { descriptor } = kind;
  if (!hasErrorCode(error, 'unsupported') || descriptor.accepted.operations.includes(op.kind)) return error;

  const modes = replicationModes
    .filter(({ accepted }) => accepted.operations.includes(op.kind))
    .map(({ name }) => name);
  let detail = `\`${op.kind}\` needs the mode ${modes.join(' or ')}`;
  if (!replicationModes.some((mode) => mode === descriptor)) detail += ' on the built-in nodes';
  const reason = descriptor.accepted.without?.[op.kind];
  if (reason !== undefined) detail += `. In the mode ${descriptor.name}, ${reason}`;
  return new ReplabError('unsupported', { ...error.given, detail, neededMode: modes[0] ?? null });
}

/** Null in a mode whose answers have no log position. */
export function viewAnswerPosition({ kind }: ClusterConnection, at: Position): PositionView | null {
  return kind.rules.lacksPositions ? null : positionView(at);
}

/** The log position of a write, such as `1@n1/3`. Where answers have none, the name of the node that took it. */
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

/** Resolves a node's name, or a role such as `@leader`. A role needs fresh probes, and means the role in `shard`. */
export async function nodeNamed(
  selector: string,
  cluster: ClusterConnection,
  shard: number,
  { rng }: Context,
): Promise<NodeId> {
  const snapshot = await snapshotFor(selector, cluster);
  return selectNode(selector, shardFor(selector, snapshot, shard), { rng });
}

/** The command with which the user can check whether a write with an unknown outcome has happened. */
export function effectCheckOfKey(key: string): CommandWords {
  return ['get', wordOf(key)];
}

export function writtenText(receipt: string, style: Style): string {
  return `${style.good('ok')} ${receipt}`;
}
