import type { Effect, Input, Message, OperatorCommand } from '../../replication/protocol.ts';
import type { TraceEvent } from '../../replication/events/event.ts';
import type { Op, Outcome } from '../../replication/requests/request.ts';

/**
 * Formats messages and events, for scenarios and for the last lines before a failure. A mode overrides what it knows
 * better.
 */
export class SimWords {
  message(message: Message): string {
    const fields = Object.entries(message).filter(([name]) => name !== 'class');
    return [message.class, ...fields.map(([name, value]) => `${name}=${JSON.stringify(value)}`)].join(' ');
  }

  /** Messages that nodes repeat all the time. Scenarios leave them out. */
  isPulse(_message: Message): boolean {
    return false;
  }

  command({ kind }: OperatorCommand): string {
    return kind;
  }

  outcome(outcome: Outcome): string {
    if (outcome.type !== 'ok') return `${outcome.type}: ${outcome.code}`;
    const { result } = outcome;
    return result.kind === 'value' ? `ok ${excerpt(result.value ?? 'absent')}` : 'ok';
  }

  trace({ name, fields }: TraceEvent): string {
    const present = Object.entries(fields).filter(([, value]) => value !== null);
    return [name, ...present.map(([key, value]) => `${key}=${value}`)].join(' ');
  }

  input(input: Input): string {
    switch (input.type) {
      case 'message':
        return `${input.from}: ${this.message(input.message)}`;
      case 'request':
        return operationWords(input.request.op);
      case 'operator':
        return this.command(input.command);
      case 'timer':
        return `timer ${input.name}`;
      default:
        return input.type;
    }
  }

  effect(effect: Effect): string {
    if (effect.type === 'send') return `to ${effect.to}: ${this.message(effect.message)}`;
    if (effect.type === 'reply') return `answers ${this.outcome(effect.outcome)}`;
    if (effect.type === 'trace') return this.trace(effect.event);
    if (effect.type === 'shut-down') return `shut down ${effect.node}: ${effect.why}`;
    return `timer ${effect.name}`;
  }
}

export function operationWords(op: Op): string {
  switch (op.kind) {
    case 'put':
      return `put ${op.key} ${excerpt(op.value)}`;
    case 'del':
      return `del ${op.keys.join(' ')}`;
    case 'incr':
      return `incr ${op.key} ${op.by}`;
    case 'cas':
      return `cas ${op.key} ${excerpt(op.expected ?? 'absent')} ${excerpt(op.value ?? 'absent')}`;
    case 'get':
      return `get ${op.key}`;
    default:
      return op.kind;
  }
}

export function excerpt(text: string): string {
  return text.length > 24 ? `${text.slice(0, 20)}… (${text.length})` : text;
}
