/**
 * Decides what became of each message between nodes. A missing arrival does not prove a loss, so `lost` needs one of two
 * proofs:
 *
 * - A record says that a full queue or `link --loss` has dropped the message.
 * - Its connection has ended, and the receiver cannot have read the message without recording it.
 *
 * Without a proof, the message is `held` if a fault has stopped its link ever since, and else `unknown`. For example, the
 * newest messages of a running cluster, and those to a paused node, are `unknown`.
 */
import type { ClusterEvent } from '../../model/event.ts';
import type { FaultsRecord } from '../../node/process/recording/records.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { BlindTime } from './blind-times.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { LinkTimes } from './link-times.ts';
import type { MatchedMessage } from './match-messages.ts';
import type { MessageOutcome } from './recording.ts';

export interface OutcomeEvidence {
  readonly events: readonly ClusterEvent[];
  readonly faults: readonly FaultsRecord[];
  /** The gaps in the journal of each node. */
  readonly blind: ReadonlyMap<NodeId, readonly BlindTime[]>;
  /** When each node began to run with a disk. */
  readonly beginningsUs: ReadonlyMap<NodeId, readonly number[]>;
  readonly endUs: number;
}

/** After the end of a connection, the receiver may still read bytes that its kernel has. It gets this long for that. */
const drainUs = 100_000;
const alwaysBlind: readonly BlindTime[] = [{ fromUs: 0, toUs: Infinity, isFailure: true }];

export class OutcomeJudge {
  readonly #evidence: OutcomeEvidence;
  readonly #links = new Map<NodeId, Map<NodeId, LinkTimes>>();
  readonly #discardsUs = new Map<NodeId, readonly number[]>();

  constructor(evidence: OutcomeEvidence) {
    this.#evidence = evidence;
  }

  judge(message: MatchedMessage, arrivedUs: number | null): MessageOutcome {
    const { from, to, sentUs } = message;
    const link = this.#linkOf(from, to);
    if (arrivedUs !== null) return link.judgeArrival(message.class, sentUs, arrivedUs);
    if (message.end === 'dropped') return 'lost';

    // From `goneUs` on, the message can no longer be under way.
    const { blind, endUs } = this.#evidence;
    const goneUs = Math.min(message.brokenUs ?? Infinity, this.#findDiscardUs(from, sentUs));
    if (goneUs === Infinity) return link.isStopped(sentUs, endUs) ? 'held' : 'unknown';
    if (link.isStopped(sentUs, goneUs)) return 'lost';

    const mayHaveArrived = (blind.get(to) ?? alwaysBlind).some(
      ({ fromUs, toUs }) => toUs > sentUs && fromUs < goneUs + drainUs && !link.isStopped(sentUs, toUs),
    );
    return mayHaveArrived ? 'unknown' : 'lost';
  }

  #linkOf(from: NodeId, to: NodeId): LinkTimes {
    let links = this.#links.get(from);
    if (links === undefined) this.#links.set(from, (links = new Map<NodeId, LinkTimes>()));
    let link = links.get(to);
    if (link === undefined) links.set(to, (link = new LinkTimes(this.#evidence.faults, from, to)));
    return link;
  }

  /** The first time after `sentUs` at which the proxy had dropped all that the node had sent. */
  #findDiscardUs(node: NodeId, sentUs: number): number {
    let times = this.#discardsUs.get(node);
    if (times === undefined) this.#discardsUs.set(node, (times = listDiscardsUs(node, this.#evidence)));
    return times[findBoundary(times, (us) => us < sentUs)] ?? Infinity;
  }
}

/** The proxy discards a node's frames at a `reset`, at the next `up`, and when the node is removed or its machine dies. */
function listDiscardsUs(id: NodeId, { events, beginningsUs }: OutcomeEvidence): readonly number[] {
  const times = events.flatMap(({ name, node, tMs, fields }): readonly number[] => {
    const atUs = tMs * 1000;
    // The event of a reset comes before the nodes halt. The frames are gone when the node begins again.
    if (name === 'reset') return [beginningsUs.get(id)?.find((us) => us > atUs) ?? Infinity];
    const isGone = name === 'node-removed' || (name === 'killed' && fields.process !== true);
    return name === 'up' || (isGone && node === id) ? [atUs] : [];
  });
  return times.filter((us) => us < Infinity).toSorted((a, b) => a - b);
}
