import type { RecordedMessage } from '../../cluster/recording/recording.ts';
import { messageClasses } from '../../replication/messages/message-class.ts';
import type { Timeline } from './page/page-data.ts';
import { messageMeanings } from './message-words.ts';
import type { TimedOperation } from './operations.ts';

/** These messages would look like the copies of their write, so they are a class of their own, which is hidden at first. */
const firstRound = {
  name: 'fetch before a write',
  means: 'asks a replica which versions a write replaces, or answers that',
  isRoutine: true,
};

/** The classes that a page offers for these messages, and a function that gives the index of a message's class. */
export function sortMessages(
  messages: readonly RecordedMessage[],
  operations: readonly TimedOperation[],
): { readonly all: Timeline['messageClasses']; findClass(message: RecordedMessage): number } {
  const writes = new Set(
    operations.flatMap(({ kind, history, operation }) =>
      kind === 'write' ? `${history} ${operation.id}` : [],
    ),
  );
  const isFirstRound = (message: RecordedMessage): boolean =>
    (message.class === 'fetch' || message.class === 'fetched') &&
    message.operations.length > 0 &&
    message.operations.every(({ history, operation }) => writes.has(`${history} ${operation}`));
  const names = [...new Set(messages.flatMap((one) => (isFirstRound(one) ? [] : one.class)))].toSorted(
    (a, b) => messageClasses[a].number - messageClasses[b].number,
  );
  const all = names.map((name) => ({
    name,
    means: messageMeanings[name],
    isRoutine: 'isRoutine' in messageClasses[name],
  }));
  return {
    all: messages.some(isFirstRound) ? [...all, firstRound] : all,
    findClass: (message) => (isFirstRound(message) ? names.length : names.indexOf(message.class)),
  };
}
