import type { NodeId } from '../../replication/node-id.ts';
import type { RequestId } from '../../replication/requests/request.ts';
import { must } from './must.ts';
import type { SimNode } from './node.ts';
import type { Turn } from './turn.ts';
import type { Watcher } from './watcher.ts';
import { injectedFailures } from './memory-journal.ts';

/** The rules that hold in every replication mode. They are checked after each turn: one batch of a node's inputs. */
export class HostRules implements Watcher {
  /** The number of turns so far. */
  steps = 0;
  /** For each running process, the operations that it has not replied to yet. */
  readonly #open = new Map<NodeId, Map<RequestId, string>>();

  turned(turn: Turn): void {
    this.steps += 1;
    this.#failsOnlyByFaults(turn);
    this.#timersLast(turn);
    this.#noteRequests(turn);
  }

  downed(node: SimNode): void {
    this.#open.delete(node.id);
  }

  /** Called at the end of a run, when the cluster is idle: no process that still runs may owe a reply. */
  conclude(): void {
    for (const [node, open] of this.#open) {
      must(open.size === 0, 'every request is answered', { node, open: [...open.values()].join(',') });
    }
  }

  #noteRequests({ node, inputs, effects }: Turn): void {
    const open = this.#open.get(node.id) ?? new Map<RequestId, string>();
    this.#open.set(node.id, open);
    for (const input of inputs) if (input.type === 'request') open.set(input.id, input.request.op.kind);
    for (const effect of effects) if (effect.type === 'reply') open.delete(effect.id);
  }

  /** `TurnHost` recovers from every error. Without this rule, a `TypeError` in a replica would look like a full disk. */
  #failsOnlyByFaults({ node, effects }: Turn): void {
    for (const effect of effects) {
      if (effect.type !== 'trace' || effect.event.name !== 'recovered') continue;
      const { reason } = effect.event.fields;
      must(isInjected(reason), 'a turn fails only when a fault makes it fail', () => ({
        node: node.id,
        reason,
      }));
    }
    const { failure } = node;
    must(failure === null || isInjected(failure), 'recovery fails only when a fault makes it fail', () => ({
      node: node.id,
      failure,
    }));
  }

  /** A timer must not fire while messages that have already arrived could show that it is not needed. */
  #timersLast({ node, inputs, leftOfPause }: Turn): void {
    const timer = inputs.findIndex(({ type }) => type === 'timer');
    if (timer < 0) return;
    const last = inputs.slice(timer).every(({ type }) => type === 'timer');
    must(last, 'timers are stepped after what arrived', () => ({ node: node.id }));
    must(leftOfPause === 0, 'after a long pause all that arrived is stepped before any timer', () => ({
      node: node.id,
      left: leftOfPause,
    }));
  }
}

function isInjected(reason: unknown): boolean {
  return Object.values<unknown>(injectedFailures).includes(reason);
}
