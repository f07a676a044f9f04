import { keyChanges } from '../../../cluster/client/single-leader/key-changes.ts';
import { writersOf, type Entry } from '../../../replication/entry.ts';
import { formatEpoch, formatPosition } from '../../../replication/position.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { describeConfig } from '../../../replication/single-leader/observer/wording.ts';
import { quoted } from '../quoted.ts';
import type { Style } from '../style.ts';

/** `1@n1/3  x = "2"  (was "1")`: an entry of the log for people. */
export function entryLine(entry: Entry, style: Style): string {
  const writers = writersOf(entry);
  const by = writers === null ? '' : style.dim(`  by ${writers}`);
  return `${style.bold(formatPosition(entry.at).padEnd(12))}  ${bodyText(entry)}${by}`;
}

function bodyText(entry: Entry): string {
  const { body } = entry;
  switch (body.kind) {
    case 'epochStart':
      return `epoch ${formatEpoch(entry.at.epoch)} begins`;
    case 'config':
      return `settings ${describeConfig(body.config as ModeOptions)}`;
    case 'rows':
      return keyChanges(entry).map(changeText).join(', ');
    default:
      return body.kind;
  }
}

function changeText(change: {
  readonly key: string;
  readonly old: string | null;
  readonly new: string | null;
}): string {
  const was = change.old === null ? '' : `  (was ${quoted(change.old)})`;
  return change.new === null ? `del ${change.key}${was}` : `${change.key} = ${quoted(change.new)}${was}`;
}
