/**
 * An *actor* is one client of a load. It turns each call of the workload, such as "get k3" or "append 7 to k1", into operations
 * of its own session. Each actor has its own connection to each node, so a silent node blocks no other client.
 */
import { assert, unreachable } from '../../lib/assert.ts';
import { createChoiceRng } from '../../lib/choice-rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { WriteOp } from '../../replication/requests/request.ts';
import { formatShardPosition } from '../../replication/log/token.ts';
import { registerValue, type Value } from '../../verify/history/value.ts';
import type { Call } from '../../verify/workloads/workload.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { keyRulesOf } from '../client/mode-rules.ts';
import { Session } from '../client/session.ts';
import type { SessionWrite } from '../client/session/contract.ts';
import { parseGuarantees } from '../client/session/guarantees.ts';
import { parseReadPolicy } from '../client/session/read-policy.ts';
import { firstState, type SessionCounts } from '../client/session/state.ts';
import { resultAs, siblingsIn, valueIn } from '../client/node-connection.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { regionOfClient, type LoadPlan } from '../control/load-plan.ts';
import type { WriteWatch } from '../client/load-rules.ts';

export interface Actor {
  /** Throws ReplabError. The table of errors says for each code whether it is certain that nothing happened. */
  call(call: Call): Promise<CallResult>;
  /** Counts of its session, such as the waits that its guarantees caused. */
  readonly counts: SessionCounts;
  close(): void;
}

export interface CallResult {
  readonly node: NodeId;
  /** The role in which the node answered a read. The latest snapshot may not show a new role yet. */
  readonly role?: string;
  /** The result of a read. For a write it is null, or the values that the write left if there are several. */
  readonly answer: Value;
  /** The position of a write in the replication log. */
  readonly at: string | null;
  /** See `Operation.floor`. */
  readonly floor?: number | undefined;
  /** A `cas` found another value, and changed nothing. */
  readonly isMismatch?: true;
}

export interface ActorOptions {
  /** The name of the session. */
  readonly as: string;
  readonly plan: Pick<
    LoadPlan,
    'read' | 'region' | 'regions' | 'guarantee' | 'waitMs' | 'withinMs' | 'levels'
  >;
  readonly watch: WriteWatch | null;
  /** Its number in the load, from 0. */
  readonly client: number;
  /** The seed for its choice of nodes. */
  readonly seed: number;
  /** Aborts when the load is stopped. An append then makes only its `usualTries`. */
  readonly stopped: AbortSignal;
}

/** An append makes this many attempts while it has any time left. Only many clients on one key need more. */
const usualTries = 20;

function openActorSession(cluster: ClusterConnection, { as, plan, client, seed }: ActorOptions): Session {
  const { read, guarantee, waitMs } = plan;
  const region = regionOfClient(plan, client);
  // A name costs an extra command, so a session has one only if needed: for guarantees, for nodes that tell users
  // apart, or for contexts. A named session sends the version vector that it has read with each write, which replaces
  // those versions. So siblings do not pile up: a key has at most about one for each client.
  const named =
    guarantee.length > 0 || keyRulesOf(cluster).hasContexts || cluster.kind.rules.namesUsers === true;
  // Clients without a region are spread over the regions, or only one node would get writes.
  const groups = region === null ? cluster.kind.rules.regional?.listGroups(cluster.spec) : undefined;
  return new Session(cluster, {
    near: groups?.[client % groups.length],
    as: named ? as : null,
    guarantees: guarantee === '' ? [] : parseGuarantees(guarantee),
    read: parseReadPolicy(read),
    region,
    waitMs,
    rng: createChoiceRng(seed),
    state: named ? null : { ...firstState(null), client: as },
  });
}

export function createActor(cluster: ClusterConnection, options: ActorOptions): Actor {
  const { plan, watch, stopped } = options;
  const { withinMs, levels: { w, r } = {} } = plan;
  const session = openActorSession(cluster, options);
  const sendWrite = (op: WriteOp, ms = withinMs): Promise<SessionWrite> =>
    session.write(op, { withinMs: ms, parts: partsOf(w) });
  const knownLists = new Map<string, string>();

  /**
   * Appends with compare-and-set. The expected list is known from the previous attempt or append; at first the key is
   * expected to be absent.
   */
  const append = async (key: string, element: string): Promise<SessionWrite> => {
    const end = performance.now() + withinMs;
    let leftMs = withinMs;
    for (let tries = 1; ; tries += 1) {
      const expected = knownLists.get(key) ?? null;
      const value = expected === null ? element : `${expected} ${element}`;
      const answered = await sendWrite({ kind: 'cas', key, expected, value }, leftMs);
      const { swapped, value: now } = resultAs('cas', answered);
      if (now === null) knownLists.delete(key);
      else knownLists.set(key, now);
      if (swapped) return answered;

      const tookMs = leftMs - (end - performance.now());
      leftMs -= tookMs;
      // So far, certainly nothing was written, and an attempt that times out would make the outcome unknown. So after
      // the usual tries, another one begins only if twice the time of the last one is left.
      const goesOn = tries < usualTries ? leftMs > 0 : leftMs > 2 * tookMs && !stopped.aborted;
      if (!goesOn) throw new ReplabError('contended', { cluster: cluster.name, key });
    }
  };

  return {
    async call(call) {
      assert(call.kind !== 'message', 'a workload of keys sends no whole message');
      switch (call.kind) {
        case 'get': {
          const shown = await session.read({ kind: 'get', key: call.key }, { withinMs, parts: partsOf(r) });
          const values = siblingsIn(shown);
          const answer = values === null ? valueIn(shown) : registerValue(values);
          return { node: shown.node, role: shown.role, answer, at: null };
        }
        case 'scan': {
          const { prefix, limit } = call;
          const page = await session.read({ kind: 'scan', after: prefix, limit }, { withinMs });
          const keys = resultAs('page', page).pairs.map(([key]) => key);
          return {
            node: page.node,
            role: page.role,
            answer: keys.filter((key) => key.startsWith(prefix)),
            at: null,
          };
        }
        case 'put': {
          const written = await sendWrite({ kind: 'put', key: call.key, value: call.value });
          watch?.onAcknowledged(call.key, written);
          return writeResult(written);
        }
        case 'incr':
          return writeResult(await sendWrite({ kind: 'incr', key: call.key, by: String(call.by) }));
        case 'append':
          return writeResult(await append(call.key, call.element));
        default:
          return unreachable(call);
      }
    },
    get counts() {
      return session.counts;
    },
    close: () => session.close(),
  };
}

function partsOf(level: string | undefined): { readonly level?: string } {
  return level === undefined ? {} : { level };
}

function writeResult(written: SessionWrite): CallResult {
  const { node, shard, at, floor } = written;
  const values = registerValue(siblingsIn(written) ?? []);
  return {
    node,
    answer: typeof values === 'string' ? null : values,
    at: formatShardPosition(shard, at),
    floor,
  };
}
