/**
 * Checks what a returning node does with writes that its new leader lacks. The leader's setting `rejoin` decides:
 * `discard` them, `keep` them aside for the user, or `refuse` to remove them.
 *
 * Example: the leader's disk says `rejoin=keep` when it rejects the log of n1. If n1 then cuts a write off its log, it
 * must list that write as kept.
 */
import { isWriteEntry } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatEpoch, formatPosition, type Epoch } from '../../../replication/log/position.ts';
import type { SingleLeaderMessage } from '../../../replication/single-leader/message.ts';
import { must } from '../must.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** Checks that a node treats the writes that its leader lacks as the settings on the leader's disk say. */
export class RejoinRule {
  /** Each rejection of a node's log, with the leader's `rejoin` at that time. Any of them may arrive late. */
  readonly #rejections = new Set<string>();

  check(turn: JudgedTurn): void {
    this.#noteRejections(turn);
    const { cut, inputs, mirror } = turn;
    const write = cut.find(isWriteEntry);
    if (write === undefined) return;

    // What the node did with the write. A trimmed entry is not listed, so it fits both values.
    const listed = mirror.store.local.discarded().findLast(({ chain }) => chain === write.chain);
    const actions = listed === undefined ? ['discard', 'keep'] : [listed.kept === true ? 'keep' : 'discard'];

    // A node cuts its log in the turn in which it receives a rejection or a snapshot.
    let isAllowed = false;
    for (const input of inputs) {
      const message = input.type === 'message' ? (input.message as SingleLeaderMessage) : null;
      if (message?.class !== 'reject' && message?.class !== 'snapshot') continue;
      isAllowed ||= actions.some((rejoin) =>
        this.#rejections.has(nameRejection(message.epoch, mirror.node, rejoin)),
      );
    }
    must(isAllowed, 'a node removes writes only as the rejoin setting of its leader allows', {
      node: mirror.node,
      at: formatPosition(write.at),
      did: actions.join(' or '),
    });
  }

  #noteRejections({ effects, configs }: JudgedTurn): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const message = effect.message as SingleLeaderMessage;
      if (message.class !== 'reject' || message.reason === 'stale-epoch') continue;
      for (const { settings } of configs)
        this.#rejections.add(nameRejection(message.epoch, effect.to, settings.rejoin));
    }
  }
}

function nameRejection(epoch: Epoch, to: NodeId, rejoin: string): string {
  return `${formatEpoch(epoch)} ${to} ${rejoin}`;
}
