import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import type { RecordedMessage, Recording } from '../../src/cluster/recording/recording.ts';
import { until } from '../support/until.ts';
import { clusterDirIn } from './remains.ts';
import type { Shell } from './replab.ts';

export const dirOf = ({ env }: Shell): string => clusterDirIn(env, 'c1');

export const allMessages = (recording: Recording): readonly RecordedMessage[] =>
  recording.readMessages(0, Infinity);

/** The messages of the last single command on `key`. */
export function followLast(recording: Recording, key: string): readonly RecordedMessage[] {
  const history = recording.histories.findLastIndex(({ name }) => name === 'manual');
  const { id } = recording.histories[history]!.history.operations.findLast((one) => one.key === key)!;
  return allMessages(recording).filter(({ operations }) =>
    operations.some((one) => one.history === history && one.operation === id),
  );
}

const describeMessage = (one: RecordedMessage): string => `${one.from}>${one.to} ${one.class} ${one.outcome}`;

/** Waits until the last command on `key` has exactly these messages, because the last records come a little late. */
export async function expectRoute(
  shell: Shell,
  key: string,
  route: readonly string[],
): Promise<readonly RecordedMessage[]> {
  let messages: readonly RecordedMessage[] = [];
  const seen = (): string => [...new Set(messages.map(describeMessage))].toSorted().join(', ');
  await until(
    `the messages ${route.join(', ')}`,
    () => {
      messages = followLast(readRecording(dirOf(shell)), key);
      return seen() === route.toSorted().join(', ');
    },
    { show: seen },
  );
  return messages;
}
