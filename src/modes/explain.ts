import { clientEndpoint, type ClientEndpoint } from '../model/link-endpoint.ts';
import { ofShard } from '../model/shard-view.ts';
import type { Snapshot } from '../model/snapshot.ts';
import type { ErrorCode, FactsOf } from '../cluster/control/errors/error-table.ts';
import { ReplabError } from '../cluster/control/errors/errors.ts';
import { errorsWithoutLeader } from '../cluster/control/errors/single-leader-errors.ts';
import type { ClusterConnection } from '../cluster/client/cluster-connection.ts';
import { isDown } from '../cluster/client/cluster-view.ts';
import {
  findElectionTrouble,
  findVoterTrouble,
  offerFailover,
} from './single-leader/client/election-trouble.ts';
import {
  diskTrouble,
  findingTrouble,
  lagTrouble,
  troubleOf,
  type Trouble,
  troubleIn,
  checkCause,
  type FoundCause,
} from '../cluster/client/trouble.ts';
import type { WriteRefusal } from '../replication/single-leader/servers/status.ts';
import { advise } from '../lib/advice.ts';
import type { ErrorFacts } from '../cluster/control/errors/facts.ts';
import { joinWithAnd } from '../lib/text.ts';

/** Errors that say that no node takes writes, or that none of these was reached. */
const ofLeader: readonly ErrorCode[] = [...errorsWithoutLeader, 'selector-empty', 'still-joining'];
/** Errors that say that too few replicas of a key were reached. */
const ofReplicas: readonly ErrorCode[] = ['unavailable', 'versions-missing'];
/** Errors about one node, `facts.node`. */
const ofNode: readonly ErrorCode[] = [
  'node-down',
  'node-silent',
  'no-answer',
  'connection-lost',
  'node-stopping',
  'timeout',
  'turn-failed',
  'commit-failed',
  'recovered',
  'rewinding',
  'copying',
  'not-seen-yet',
  'not-reached',
  'not-taken-over',
  'behind',
];
/** In these errors a node lacks entries that it gets from the leader. */
const fromLeader: readonly ErrorCode[] = ['rewinding', 'copying', 'not-seen-yet', 'not-reached'];

/**
 * These errors come when the time is up, so there is no time to ask the nodes again. A silent node has then been silent
 * for long, so the newest snapshot already shows it.
 */
const late: readonly ErrorCode[] = ['no-answer', 'not-sent', 'timeout'];

/**
 * Adds to an error the cause that the cluster shows: which node is silent and why, and the command that ends this
 * (`because`, `remedy`). The text of the error can then name them. Errors with other causes are returned unchanged.
 */
export async function explained(
  thrown: unknown,
  cluster: Pick<ClusterConnection, 'kind' | 'freshSnapshot' | 'recentSnapshot'>,
  from: ClientEndpoint = clientEndpoint,
): Promise<unknown> {
  if (!(thrown instanceof ReplabError)) return thrown;
  const { code } = thrown;
  const facts: AnyFacts = thrown.given;
  const find = finderOf(code, facts);
  if (find === null) return thrown;
  try {
    const whole = await (late.includes(code) ? cluster.recentSnapshot() : cluster.freshSnapshot());
    const shard = facts.shard ?? 0;
    const found = cluster.kind.rules.regional?.explain(whole, thrown) ?? find(ofShard(whole, shard), from);
    return new ReplabError(code, { ...facts, ...found }, { cause: thrown });
  } catch {
    // The supervisor is gone or silent, but the caller still gets the original error.
    return thrown;
  }
}

type AnyFacts = ErrorFacts<FactsOf<ErrorCode>>;
type Find = (snapshot: Snapshot, from: ClientEndpoint) => FoundCause;

function finderOf(code: ErrorCode, facts: AnyFacts): Find | null {
  const { node, selector, remedy, awaited, asker, ahead, holders } = facts;
  // The command has already given the remedy.
  if (remedy) return null;
  // Only the mode can explain this one.
  if (code === 'not-home') return () => ({});
  if (code === 'selector-empty' && selector !== '@leader') return null;
  if (code === 'no-majority' || code === 'no-follower')
    return (snapshot) =>
      checkCause({ ...findVoterTrouble(snapshot, typeof node === 'string' ? node : null) });
  if (ofLeader.includes(code)) return (snapshot, from) => leaderFacts(snapshot, node ?? null, from);
  // In a mode where any node takes writes, the answer names the nodes that have this write.
  if (code === 'not-replicated' && holders === undefined && !facts.isBelowQuorum) return silentReplicaFacts;
  if (code === 'not-replicated' || ofReplicas.includes(code))
    return (snapshot, from) =>
      checkCause({ ...(suspectTrouble(facts, snapshot, from) ?? lagTrouble(null, snapshot)) });
  if (code === 'no-quorum' && typeof node === 'string') return (snapshot) => quorumFacts(node, snapshot);
  // `wait` and `node` name the node that they waited for.
  if (
    ['timeout', 'too-few-left', 'member-absent', 'not-joined', 'keys-not-moved', 'not-repaired'].includes(
      code,
    ) &&
    typeof awaited === 'string'
  )
    return (snapshot, from) =>
      checkCause({
        ...(troubleOf(
          awaited,
          snapshot,
          typeof asker === 'string' ? asker : (otherThan(awaited, snapshot) ?? from),
        ) ??
          lagTrouble(awaited, snapshot) ??
          lagTrouble(null, snapshot)),
      });
  // The command waited for the whole cluster: for a leader, or for followers to catch up.
  if (code === 'timeout' && node === undefined) {
    return (snapshot, from) =>
      onlyLeader(snapshot) === null
        ? checkCause({
            ...(snapshot.health.shards[0]!.writers.length > 1 && lagTrouble(null, snapshot)),
            ...leaderFacts(snapshot, null, from),
          })
        : silentReplicaFacts(withoutDown(snapshot));
  }
  if (typeof node !== 'string') return null;
  if (code === 'stopped' || code === 'not-skippable')
    return (snapshot) => checkCause({ ...findingTrouble(node, snapshot) });
  if (code === 'store-unusable') return (snapshot) => checkCause({ ...diskTrouble(node, snapshot) });
  if (!ofNode.includes(code)) return null;
  return (snapshot, from) => {
    // The node gets its missing entries from the node that is ahead, once that one leads.
    const leader = fromLeader.includes(code) ? onlyLeader(snapshot) : null;
    // A server cannot get its copy while no node takes writes.
    if (code === 'copying' && leader === null && facts['database'] !== undefined)
      return leaderFacts(snapshot, node, from);
    const hears = typeof ahead === 'string' ? ahead : (leader ?? from);
    // A leader with a full disk sends nothing, and cannot hand over.
    const trouble =
      troubleOf(node, snapshot, hears) ??
      (leader === null ? null : (diskTrouble(leader, snapshot) ?? lagTrouble(node, snapshot)));
    return checkCause({ ...trouble });
  };
}

/**
 * Facts about the cause if no leader was found. `node`: the node that was asked and knows no leader, if there was one.
 */
function leaderFacts(snapshot: Snapshot, node: string | null, from: ClientEndpoint): FoundCause {
  const leader = onlyLeader(snapshot);
  if (leader !== null) {
    const { refusal } = snapshot.nodes.find(({ id }) => id === leader) as { readonly refusal?: WriteRefusal };
    if (refusal != null)
      return checkCause({ writer: leader, isRefusing: true, because: `${leader} ${refusal.clause}` });
    const trouble = troubleOf(leader, snapshot, typeof node === 'string' ? node : from);
    const isThere = snapshot.nodes.some(({ id, state }) => id === leader && state === 'running');
    return checkCause({ ...(isThere ? { writer: leader } : candidateFacts(snapshot)), ...trouble });
  }
  const election = findElectionTrouble(snapshot);
  if (election !== null) return checkCause({ ...election });
  const last = lastLeaderOf(snapshot);
  const trouble = last === null ? nobodyTells(snapshot, from) : troubleOf(last, snapshot, from);
  return checkCause({ ...candidateFacts(snapshot), ...trouble });
}

/** The reason why the node that was asked, if there was one, does not hear replicas of the key. */
function suspectTrouble(
  { node, suspects: named }: ErrorFacts<'suspects'>,
  snapshot: Snapshot,
  from: ClientEndpoint,
): Trouble | null {
  if (typeof node !== 'string') return nobodyTells(snapshot, from);
  // A refusal names the replicas that are suspected. Other nodes do not matter for the key.
  const suspects =
    typeof named === 'string' ? named.split(',') : snapshot.nodes.find(({ id }) => id === node)?.suspects;
  const down = snapshot.nodes.filter((one) => suspects?.includes(one.id) === true && isDown(one));
  if (down.length > 1) {
    const ids = down.map(({ id }) => id);
    return {
      because: `${joinWithAnd(ids)} are down`,
      remedy: advise('start', snapshot.cluster, [ids]),
    };
  }
  for (const id of suspects ?? []) {
    const trouble = troubleOf(id, snapshot, node);
    if (trouble !== null) return trouble;
  }
  return null;
}

/** The trouble if no node that answers knows which node led last. All nodes must come back then. */
function nobodyTells(snapshot: Snapshot, from: ClientEndpoint): Trouble | null {
  const { cluster, nodes } = snapshot;
  if (nodes.every(({ state }) => state === 'killed' || state === 'stopped'))
    return { because: 'No node runs', remedy: advise('start', cluster, ['all']) };
  if (nodes.every(({ state }) => state === 'paused'))
    return { because: 'All nodes are paused', remedy: advise('resume', cluster, ['all']) };
  const alive = nodes.find(
    ({ state, probeError }) => state === 'paused' || state === 'starting' || probeError != null,
  );
  return alive === undefined ? null : troubleOf(alive.id, snapshot, from);
}

/** Leaves out nodes that are down, because the command did not wait for them. */
function withoutDown(snapshot: Snapshot): Snapshot {
  const nodes = snapshot.nodes.filter(({ state }) => state !== 'killed' && state !== 'stopped');
  return { ...snapshot, nodes };
}

/** The newest leader, unless it is `id`. A follower gets its missing entries from there. */
function otherThan(id: string, snapshot: Snapshot): string | null {
  const leader = onlyLeader(snapshot);
  return leader === id ? null : leader;
}

/** The node that takes the writes; null if there is none, or if there are several. */
function onlyLeader({ health }: Snapshot): string | null {
  const [writers] = health.shards.map((shard) => shard.writers);
  return writers?.length === 1 ? writers[0]! : null;
}

function lastLeaderOf({ health, nodes }: Snapshot): string | null {
  return health.shards[0]?.lastWriter ?? (nodes.length === 1 ? nodes[0]!.id : null);
}

/** The node that can be promoted without a loss, according to the supervisor. */
function candidateFacts(snapshot: Snapshot): FoundCause {
  const promotion = snapshot.health.shards[0]?.findings
    .map((finding) => troubleIn(finding, snapshot)?.remedy)
    .find((remedy) => remedy?.command === 'promote');
  if (promotion === undefined) return {};
  const candidate = String(promotion.words[0]);
  return checkCause({ candidate, ...offerFailover(snapshot, candidate, promotion.flags) });
}

/** The reason why other nodes do not answer `node`, and the node that has replaced it as the leader, if one has. */
function quorumFacts(node: string, snapshot: Snapshot): FoundCause {
  const others = snapshot.nodes.filter(({ id }) => id !== node);
  const [trouble] = others.flatMap(({ id }) => troubleOf(id, snapshot, node) ?? []);
  return checkCause({ ...trouble, writer: otherThan(node, snapshot) });
}

/** The trouble of the first follower that cannot acknowledge writes. */
function silentReplicaFacts(snapshot: Snapshot): FoundCause {
  const leader = onlyLeader(snapshot);
  const troubles = snapshot.nodes.flatMap(({ id }): readonly Trouble[] => {
    const trouble = id === leader || leader === null ? null : troubleOf(id, snapshot, leader);
    return trouble === null ? [] : [trouble];
  });
  return checkCause({ ...(troubles[0] ?? lagTrouble(null, snapshot)) });
}
