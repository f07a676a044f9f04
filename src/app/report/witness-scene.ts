import { numberKey } from '../../verify/workloads/messages/message-workload.ts';
import { printAmount } from './page/wording.ts';
import type { PageMessage, PageOperation, Timeline } from './page/page-data.ts';
import { chooseNearest } from './choose-drawn.ts';
import { programNote } from './timeline.ts';

/** More messages leave no room for their labels. Those of no write would hide the others, so they get fewer places. */
const maxMessages = { all: 32, ofNoWrite: 12 };
/** An operation without an answer has no end. The messages of this time may show why. */
const unansweredMs = 1000;

/** The operations of a timeline's first contradiction alone, with the messages of their time. Empty if it has none. */
export function isolateWitness(whole: Timeline): readonly Timeline[] {
  const [contradiction] = whole.contradictions;
  if (contradiction === undefined) return [];
  const operations = contradiction.operations.map((i) => whole.operations[i]!);
  const moments = operations.flatMap(({ fromMs, toMs }) => [fromMs, toMs ?? fromMs + unansweredMs]);
  const [firstMs, lastMs] = [Math.min(...moments), Math.max(...moments)];
  const marginMs = Math.max(2, (lastMs - firstMs) / 20);
  const range = { fromMs: Math.max(0, firstMs - marginMs), toMs: Math.min(whole.toMs, lastMs + marginMs) };
  const asked = new Set(operations.map(({ node }) => node));
  const near = whole.messages
    .filter(({ sentMs, arrivedMs }) => sentMs <= range.toMs && (arrivedMs ?? sentMs) >= range.fromMs)
    .map((one) => ({ ...one, operations: operations.flatMap((own, i) => (mayCarry(one, own) ? i : [])) }));
  const linked = near.filter((one) => one.operations.length > 0).length;
  const messages = chooseNearest(
    near,
    Math.min(maxMessages.all, linked + maxMessages.ofNoWrite),
    moments,
    (one) => ({
      atMs: one.sentMs,
      rank: (one.operations.length > 0 ? 0 : 3) + Number(!asked.has(one.from)) + Number(!asked.has(one.to)),
    }),
  );
  const used = new Set([
    ...operations.flatMap(({ lane, node }) => [lane, node]),
    ...messages.flatMap(({ from, to }) => [from, to]),
  ]);
  const kept = [...whole.lanes.keys()].filter((lane) => used.has(lane));
  const move = (lane: number): number => kept.indexOf(lane);
  const isInRange = ({ fromMs, toMs }: typeof range): boolean => toMs > range.fromMs && fromMs < range.toMs;
  return [
    {
      ...whole,
      ...range,
      messageClasses: messages.length === 0 ? [] : whole.messageClasses,
      title: 'The operations of the verdict',
      settings: [],
      totals: [],
      plots: [],
      scenes: [],
      notes: [describeChoice(messages.length, near.length), programNote],
      lanes: kept.map((lane) => whole.lanes[lane]!),
      faults: whole.faults.filter(isInRange),
      states: whole.states.flatMap((one) =>
        isInRange(one) && used.has(one.lane) ? { ...one, lane: move(one.lane) } : [],
      ),
      events: whole.events.flatMap(({ lane, ...one }) =>
        lane !== null && used.has(lane) && isInRange({ fromMs: one.atMs, toMs: one.atMs })
          ? { ...one, lane: move(lane) }
          : [],
      ),
      operations: operations.map((one) => ({
        ...one,
        lane: move(one.lane),
        node: one.node === null ? null : move(one.node),
      })),
      messages: messages.map((one) => ({
        ...one,
        from: move(one.from),
        to: move(one.to),
        label: one.label ? { ...one.label, at: one.sentMs < range.fromMs ? 'end' : 'start' } : null,
      })),
      contradictions: [{ ...contradiction, operations: [...operations.keys()] }],
    },
  ];
}

function describeChoice(drawn: number, all: number): string {
  const share =
    drawn === all
      ? 'all messages of their time'
      : `${drawn} of the ${printAmount(all)} messages of their time: first those of a write, then the nearest ones at their nodes`;
  return `The diagram has only the operations of the verdict, and ${share}. A message counts as one of a write if its label has the value that was written, and the key if there is one.`;
}

/** A load writes each value once. These are the fields in which Maelstrom's requests have it. */
function mayCarry({ text, sentMs }: PageMessage, write: PageOperation): boolean {
  const value = /^(?:write|cas|add) (?:.*[=>])?(\d+)$/.exec(write.text)?.[1];
  if (value === undefined || sentMs < write.fromMs) return false;
  const fields = text.split(' ');
  return (
    ['value', 'to', 'message', 'element'].some((name) => fields.includes(`${name}=${value}`)) &&
    write.keys.every((key) => fields.includes(`key=${numberKey(key)}`))
  );
}
