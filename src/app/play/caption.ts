/** The sentence below the drawing: the messages that move, or else the most important thing that the step has caused. */
import { describeFault, describeFaultEnd } from '../../faults/fault-words.ts';
import { beginSentence, count, joinWithAnd } from '../../lib/text.ts';
import type { Moment } from './moment.ts';
import { findReply, type Frame, type PlayedStep } from './recording.ts';
import { listNodes } from './setup.ts';
import type { Flight } from './traffic.ts';

const maxClauses = 2;

export function describeMoment(moment: Moment): string {
  const { recording, atMs, frame, steps, flights } = moment;
  const moving = flights.filter(({ flight, isHeld }) => !isHeld && !flight.isBackground);
  if (moving.length > 0) return describeFlights(moving.map(({ flight }) => flight));

  const step = steps.at(-1);
  if (step === undefined) return '';
  const reply = findReply(step, atMs);
  if (reply?.why != null) return reply.why;

  // A failover or a heal can decide the fate of a much earlier write.
  const before = recording.frames.findLast((earlier) => earlier.steps < frame.steps)!;
  const news = [...frame.verdicts].filter(([index, { mark }]) => before.verdicts.get(index)?.mark !== mark);
  const [index, verdict] = news.find(([, { mark }]) => mark === 'LOST') ?? news.at(-1) ?? [];
  if (verdict !== undefined) return `${nameCall(steps[index!]!)} is marked ${verdict.mark}: ${verdict.why}.`;

  if (step.node !== null)
    return reply === null ? `The client waits for ${step.node}.` : `${step.node} answers: ${reply.text}.`;
  const happened = step.events.filter((event) => event.atMs <= atMs);
  const event = happened.findLast(({ isMinor }) => !isMinor) ?? happened.at(-1);
  const text = event?.text ?? describeCommand(step, moment, before);
  return text === '' ? '' : `${beginSentence(text)}.`;
}

/** Messages that differ only in their receivers share a clause. */
function describeFlights(flights: readonly Flight[]): string {
  const groups = [...Map.groupBy(flights, ({ from, deed }) => `${from} ${deed}`)];
  const clauses = groups
    .slice(0, maxClauses)
    .map(([deed, same]) => deed.replace('$', joinWithAnd([...new Set(same.map(({ to }) => to))])));
  const others = groups.slice(maxClauses).flatMap(([, same]) => same).length;
  if (others > 0) clauses.push(count(others, 'more message'));
  return `${clauses.join('; ')}.`;
}

function nameCall({ command }: PlayedStep): string {
  return command.kind === 'put' ? `The write of "${command.value}"` : 'The read';
}

function describeCommand({ command, line }: PlayedStep, { recording, frame }: Moment, before: Frame): string {
  const nodes = listNodes(recording.story.setup);
  switch (command.kind) {
    case 'kill':
      return `${command.node} crashes, and keeps its disk`;
    case 'start':
      return `${command.node} starts from its disk`;
    case 'fault':
      return describeFault(line, nodes, []);
    case 'heal': {
      const ended = before.snapshot.faults.filter(({ id }) =>
        frame.snapshot.faults.every((fault) => fault.id !== id),
      );
      return joinWithAnd(ended.map(({ text }) => describeFaultEnd(text, nodes, [])));
    }
    case 'drop': {
      const { label, to } = recording.flights[command.flight]!;
      return `the message "${label}" to ${to} was dropped`;
    }
    default:
      return '';
  }
}
