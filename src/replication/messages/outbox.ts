import { messageClasses } from './message-class.ts';
import type { NodeId } from '../node-id.ts';
import type { Effect, Message } from '../protocol.ts';
import type { EventFields, TraceEvent, EventName, Exact } from '../events/event.ts';
import type { Outcome, RequestId } from '../requests/request.ts';

/** Collects the effects of one step. `M`: the messages of the mode. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- It limits what each subclass can send.
export class Outbox<M extends Message> {
  #effects: Effect[] = [];

  send(to: NodeId, message: M): void {
    this.#effects.push({ type: 'send', to, lane: messageClasses[message.class].lane, message });
  }

  reply(id: RequestId, outcome: Outcome): void {
    this.#effects.push({ type: 'reply', id, outcome });
  }

  timer(name: string, at: number | null): void {
    this.#effects.push({ type: 'timer', name, at });
  }

  shutDown(node: NodeId, afterMs: number, why: string): void {
    this.#effects.push({ type: 'shut-down', node, afterMs, why });
  }

  trace<Name extends EventName, const Fields extends EventFields[Name]>(
    name: Name,
    fields: Exact<Name, Fields>,
  ): void {
    this.#effects.push({ type: 'trace', event: { name, fields } as TraceEvent });
  }

  takeEffects(): readonly Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
