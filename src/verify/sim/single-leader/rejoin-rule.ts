import { isWriteEntry } from '../../../replication/log/entry.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { formatEpoch, formatPosition, type Epoch } from '../../../replication/log/position.ts';
import type { SingleLeaderMessage } from '../../../replication/single-leader/message.ts';
import { must } from '../must.ts';
import type { JudgedTurn } from './judged-turn.ts';

/** Checks that a node treats the writes that its leader lacks as the settings on the leader's disk say. */
export class RejoinRule {
  /** The values of `rejoin` under which a leader has told a node to rewind or to copy. Any of these may arrive late. */
  readonly #told = new Set<string>();

  check(turn: JudgedTurn): void {
    this.#noteAnswers(turn);
    const { cut, inputs, mirror } = turn;
    const write = cut.find(isWriteEntry);
    if (write === undefined) return;
    const listed = mirror.store.local.discarded().findLast(({ chain }) => chain === write.chain);
    // A trimmed entry is not listed, so it fits both values.
    const fitting = listed === undefined ? ['discard', 'keep'] : [listed.kept === true ? 'keep' : 'discard'];
    const epochs = inputs.flatMap((input) => {
      const message = input.type === 'message' ? (input.message as SingleLeaderMessage) : null;
      return message?.class === 'reject' || message?.class === 'snapshot' ? [message.epoch] : [];
    });
    must(
      epochs.some((epoch) =>
        fitting.some((rejoin) => this.#told.has(nameAnswer(epoch, mirror.node, rejoin))),
      ),
      'a node removes writes only as the rejoin setting of its leader allows',
      { node: mirror.node, at: formatPosition(write.at), did: fitting.join(' or ') },
    );
  }

  #noteAnswers({ effects, configs }: JudgedTurn): void {
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const message = effect.message as SingleLeaderMessage;
      if (message.class !== 'reject' || message.reason === 'stale-epoch') continue;
      for (const { settings } of configs)
        this.#told.add(nameAnswer(message.epoch, effect.to, settings.rejoin));
    }
  }
}

function nameAnswer(epoch: Epoch, to: NodeId, rejoin: string): string {
  return `${formatEpoch(epoch)} ${to} ${rejoin}`;
}
