import { manualHistory } from '../../cluster/state/state-dir.ts';
import type { RecordedMessage } from '../../cluster/recording/recording.ts';
import { precedes } from '../../verify/history/operation.ts';
import { formatValue, registerValue, valuesIn } from '../../verify/history/value.ts';
import { shortenForNote, type MessageGist } from '../../replication/messages/message-notes.ts';
import type { MessageLabel } from './page/page-data.ts';
import type { TimedOperation } from './operations.ts';
import { namePerson, sayKey, sayElapsed, sayValue, sayWrite } from './plain-words.ts';
import { showsWrite } from '../../verify/checkers/staleness/stale-reads.ts';
import { copyClasses } from '../../replication/messages/message-class.ts';

/** A message that explains the run. `news` is a sentence about it, for the result. */
export interface TellingMessage {
  readonly label: MessageLabel;
  readonly news?: { readonly topic: MessageGist['kind'] | 'overtaking' | 'waiting'; readonly text: string };
}

type Told = readonly [RecordedMessage, TellingMessage];
type MessagesOf = ReadonlyMap<TimedOperation, readonly RecordedMessage[]>;

/** Some rules compare all pairs of operations, and a diagram with more has no room for labels. */
const maxOperations = 500;

/** Only the messages of single commands get labels. Those of a load are too many to read. */
export function findTellingMessages(
  all: readonly TimedOperation[],
  messages: readonly RecordedMessage[],
): ReadonlyMap<RecordedMessage, TellingMessage> {
  const typed = all.filter(({ historyName }) => historyName === manualHistory).slice(-maxOperations);
  const byId = new Map(typed.map((one) => [`${one.history} ${one.operation.id}`, one]));
  const messagesOf = new Map(typed.map((one): [TimedOperation, RecordedMessage[]] => [one, []]));
  for (const message of messages) {
    for (const { history, operation } of message.operations) {
      const one = byId.get(`${history} ${operation}`);
      if (one !== undefined) messagesOf.get(one)!.push(message);
    }
  }
  return new Map(
    [...messagesOf].flatMap(([one, own]) =>
      one.kind === 'read'
        ? [...labelAnswers(one, own), ...labelErrands(own)]
        : [
            ...labelMissing(one, own, typed),
            ...labelErrands(own.filter((message) => !isIdleCopy(message, one, typed))),
            ...labelOvertaking(one, messagesOf),
          ],
    ),
  );
}

/** replab does not know the job of a message of the user's program, so each shows its type and fields. */
export function labelOwnMessage({ class: name, text }: RecordedMessage): MessageLabel | null {
  return name === 'custom' ? { text, tone: 'plain', at: 'start' } : null;
}

/** The answers of the replicas to a read, if one of them differs from what the client got. */
function labelAnswers({ operation }: TimedOperation, own: readonly RecordedMessage[]): readonly Told[] {
  if (operation.outcome !== 'ok') return [];
  const returned = registerValue(
    valuesIn(operation.output).map((one) => (typeof one === 'string' ? shortenForNote(one) : one)),
  );
  const answers = own.flatMap((message): Told[] => {
    if (message.gist?.kind !== 'answer') return [];
    const value = registerValue(message.gist.values);
    const tone = formatValue(value) === formatValue(returned) ? 'plain' : 'warn';
    return [[message, { label: { text: `answers ${sayValue(value)}`, tone, at: 'start' } }]];
  });
  return answers.some(([, { label }]) => label.tone === 'warn') ? answers : [];
}

function labelErrands(own: readonly RecordedMessage[]): readonly Told[] {
  return own.flatMap((message): Told[] => {
    const { gist, from, to, arrivedMs } = message;
    if (gist === undefined || gist.kind === 'answer' || arrivedMs === null) return [];
    const isHint = gist.kind === 'hint';
    const text = `${isHint ? `hint for ${gist.home}` : gist.kind}: ${gist.what}`;
    const news = {
      topic: gist.kind,
      text: isHint
        ? `${to} got ${gist.what} as a hint for ${gist.home}`
        : `${gist.kind} sent ${gist.what} from ${from} to ${to}`,
    };
    return [[message, { label: { text, tone: 'good', at: 'end' }, news }]];
  });
}

/** Anti-entropy also sends replaced values, which the receiver ignores. They matter only if a read there shows them again. */
function isIdleCopy(
  { gist, sentMs, to }: RecordedMessage,
  write: TimedOperation,
  typed: readonly TimedOperation[],
): boolean {
  if (gist?.kind !== 'anti-entropy') return false;
  const later = typed.filter(
    ({ history, operation }) =>
      history === write.history &&
      operation.key === write.operation.key &&
      precedes(write.operation, operation),
  );
  return (
    later.some(
      ({ kind, operation, fromMs }) => kind === 'write' && operation.outcome === 'ok' && fromMs < sentMs,
    ) &&
    !later.some(
      ({ operation, fromMs }) =>
        fromMs > sentMs && operation.node === to && showsWrite(operation, write.operation),
    )
  );
}

/** The ordinary copies of a write, by their receiver. */
function groupCopies(own: readonly RecordedMessage[]): ReadonlyMap<string, readonly RecordedMessage[]> {
  const copies = own.filter((one) => copyClasses.includes(one.class) && !one.gist);
  return Map.groupBy(copies, ({ to }) => to);
}

function findArrival(copies: readonly RecordedMessage[]): number {
  return Math.min(...copies.map(({ arrivedMs }) => arrivedMs ?? Infinity));
}

/** The copy that a node lacked when it gave a stale answer, or that is lost for good. */
function labelMissing(
  { operation }: TimedOperation,
  own: readonly RecordedMessage[],
  typed: readonly TimedOperation[],
): readonly Told[] {
  const reads = typed.filter(({ stale }) => stale?.missed === operation);
  return [...groupCopies(own)].flatMap(([to, copies]): Told[] => {
    const [first, arrivedMs] = [copies[0]!, findArrival(copies)];
    const read = reads.find((one) => one.operation.node === to && one.fromMs < arrivedMs);
    const tell = (text: string, tone: MessageLabel['tone'], at: MessageLabel['at'] = 'start'): Told[] => [
      [first, { label: { text: `${sayKey(operation)} ${text}`, tone, at } }],
    ];
    // A log sends a lost copy again, but a coordinator does not.
    if (copies.every((one) => one.class === 'store' && one.outcome === 'lost'))
      return tell(`does not reach ${to}`, 'bad');
    if (read === undefined || first.outcome === 'unknown') return [];
    if (arrivedMs === Infinity) return tell(`does not reach ${to}`, 'warn');
    if (first.sentMs < read.fromMs)
      return tell(`takes ${sayElapsed(arrivedMs - first.sentMs)} to reach ${to}`, 'warn');
    return first.arrivedMs === arrivedMs ? tell('arrives now', 'plain', 'end') : [];
  });
}

/** A cause of a write is an earlier write that its author has read. Only logs have an order that a write can break. */
function labelOvertaking(effect: TimedOperation, messagesOf: MessagesOf): readonly Told[] {
  const { operation, history } = effect;
  if (namePerson(operation) === null) return [];
  const typed = [...messagesOf.keys()].filter((one) => one.history === history);
  const earlier = typed.filter((one) => precedes(one.operation, operation));
  const seen = earlier.findLast((one) => one.kind === 'read' && one.operation.session === operation.session);
  const [cause, another] = earlier.filter((one) => seen && showsWrite(seen.operation, one.operation));
  if (cause === undefined || another !== undefined) return [];
  const ofCause = groupCopies(messagesOf.get(cause)!);
  return [...groupCopies(messagesOf.get(effect)!)].flatMap(([to, copies]): Told[] => {
    const late = ofCause.get(to);
    if (
      late === undefined ||
      to === cause.operation.node ||
      late.some(({ outcome }) => outcome === 'unknown')
    )
      return [];
    const [effectMs, causeMs] = [findArrival(copies), findArrival(late)];
    const first = copies.find(({ arrivedMs }) => arrivedMs === effectMs);
    if (first === undefined || first.class === 'store' || causeMs <= effectMs) return [];
    const between = typed.filter(
      ({ operation: { node }, fromMs }) => node === to && fromMs > effectMs && fromMs < causeMs,
    );
    const waits =
      between.some(({ stale }) => stale?.missed === operation) &&
      !between.some((one) => showsWrite(one.operation, operation));
    const text = `${sayKey(operation)} arrives before its cause${waits ? ', and waits' : ''}`;
    const news = {
      topic: waits ? 'waiting' : 'overtaking',
      text: `${sayWrite(operation)} reached ${to} before its cause${waits ? `, and ${to} did not show it yet` : ''}`,
    } as const;
    return [[first, { label: { text, tone: waits ? 'good' : 'bad', at: 'end' }, news }]];
  });
}
