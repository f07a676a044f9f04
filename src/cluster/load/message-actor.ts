/**
 * A client of a load for a user's own nodes, which speak the JSON protocol of the Maelstrom test bench:
 * `{"type":"read","key":3}`. As Maelstrom's clients do, it sends each request to one node, once, and never looks for a
 * leader.
 */
import { assert } from '../../lib/assert.ts';
import { quoteStart } from '../../lib/controls.ts';
import { formatJson } from '../../lib/exact-json.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { MessageCall } from '../../verify/workloads/workload.ts';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import { endpointIn, targetIn } from '../client/cluster-view.ts';
import type { Messenger } from '../client/engine-access.ts';
import { errorOfExchange } from '../client/exchange-errors.ts';
import { firstState } from '../client/session/state.ts';
import { ReplabError } from '../control/errors/errors.ts';
import type { LoadPlan } from '../control/load-plan.ts';
import { errorCodes } from '../../model/message-body.ts';
import type { Actor, CallResult } from './actor.ts';

export interface MessageActorOptions {
  /** The user, whom the nodes see as one client. Without it, each connection is a client. */
  readonly as?: string;
  /** Its number in the load, from 0, which chooses its node. */
  readonly client: number;
  readonly plan: Pick<LoadPlan, 'region' | 'withinMs'>;
}

export function createMessageActor(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  { as, client, plan }: MessageActorOptions,
): Actor {
  const { name, spec, kind } = cluster;
  const messengers = new Map<NodeId, Messenger>();
  const openMessenger = (node: NodeId): Messenger =>
    kind.access.openMessenger!(cluster, targetIn(snapshot, node, endpointIn(cluster, plan.region))!);
  const send = async (
    node: NodeId,
    { body, take, expected, mayMissKey, withinMs = plan.withinMs }: MessageCall,
  ): Promise<CallResult> => {
    const empty = { node, answer: null, at: null };
    const messenger = messengers.getOrInsertComputed(node, openMessenger);
    const exchange = await messenger.send(body, as, withinMs);
    if (exchange.type !== 'reply') {
      const missesKey = exchange.code === errorCodes.noSuchKey;
      if (mayMissKey === true && missesKey) return empty;
      if (body.type === 'cas' && (missesKey || exchange.code === errorCodes.wrongOldValue))
        return { ...empty, isMismatch: true };
      throw errorOfExchange(exchange, { cluster: name, node }, withinMs);
    }

    // `take` extracts the result from the reply. It returns undefined if the reply breaks the protocol.
    const answer = take(exchange.body);
    if (answer !== undefined) return { ...empty, answer };
    const detail = `it answered \`${body.type}\` with ${quoteStart(formatJson(exchange.body))}, but ${expected}`;
    throw new ReplabError('program-mistake', { cluster: name, node, detail });
  };
  return {
    async call(call) {
      assert(call.kind === 'message', 'a workload of messages has no other calls');
      const node = spec.nodes[(call.node ?? client) % spec.nodes.length]!;
      return await send(node, call);
    },
    counts: firstState(null).counts,
    close() {
      for (const messenger of messengers.values()) messenger.close();
    },
  };
}
