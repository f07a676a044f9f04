import { HistoryMistake } from './mistake.ts';
import type { HistoryEvent, Operation, OperationOutcome } from './operation.ts';

/**
 * Matches invocations with their completions, in order of invocation. A process runs one operation at a time: a
 * second invocation before the first completion is an error, and so is a completion without an invocation. An
 * operation without a completion may have happened: `info`.
 */
export function pair(events: readonly HistoryEvent[]): readonly Operation[] {
  const operations: Operation[] = [];
  const open = new Map<
    number,
    { readonly id: number; readonly invoked: HistoryEvent; readonly start: number }
  >();
  events.forEach((event, at) => {
    const { process, type, line } = event;
    if (process === null) return;
    const begun = open.get(process);
    if (type === 'invoke') {
      if (begun !== undefined) {
        throw new HistoryMistake(
          line,
          `${clientOf(event)} invokes ${event.f} while its ${begun.invoked.f} of line ${begun.invoked.line} is open; expected that one's completion`,
        );
      }
      open.set(process, { id: operations.length, invoked: event, start: at });
      operations.push(operation(operations.length, event, at));
      return;
    }
    if (begun === undefined) {
      throw new HistoryMistake(
        line,
        `${clientOf(event)} completes ${event.f} (${type}) without having invoked it; expected an invocation before`,
      );
    }
    const { id, invoked, start } = begun;
    if (invoked.f !== event.f || (event.key !== null && invoked.key !== null && event.key !== invoked.key)) {
      throw new HistoryMistake(
        line,
        `${clientOf(event)} completes ${nameOf(event)}; expected ${nameOf(invoked)}, which it invoked on line ${invoked.line}`,
      );
    }
    open.delete(process);
    operations[id] = operation(id, invoked, start, { event, type, at });
  });
  return operations;
}

interface Completion {
  readonly event: HistoryEvent;
  readonly type: OperationOutcome;
  readonly at: number;
}

function operation(id: number, invoked: HistoryEvent, start: number, completion?: Completion): Operation {
  const outcome = completion?.type ?? 'info';
  const floor = completion?.event.floor;
  const readAt = completion?.event.readAt;
  const result = completion?.event.result;
  return {
    id,
    process: invoked.process!,
    session: invoked.session ?? completion?.event.session ?? String(invoked.process),
    f: invoked.f,
    key: invoked.key ?? completion?.event.key ?? null,
    input: invoked.value,
    output: outcome === 'ok' ? completion!.event.value : invoked.value,
    outcome,
    start,
    end: outcome === 'info' ? Infinity : completion!.at,
    startMs: invoked.atMs,
    endMs: completion === undefined || outcome === 'info' ? null : completion.event.atMs,
    node: completion?.event.node ?? invoked.node,
    final: invoked.final || (completion?.event.final ?? false),
    at: outcome === 'ok' ? (completion!.event.at ?? undefined) : undefined,
    line: invoked.line,
    ...(floor !== undefined && { floor }),
    ...(readAt !== undefined && { readAt }),
    ...(result !== undefined && { result }),
  };
}

/** Names a client in an error message. If the file gave its process a name, the user would not know the number. */
function clientOf({ process, session }: HistoryEvent): string {
  return session === null || session === String(process) ? `process ${process}` : `the process of ${session}`;
}

function nameOf({ f, key }: HistoryEvent): string {
  return key === null ? f : `${f} of ${key}`;
}
