import type { RecordedHistory } from '../../cluster/recording/recording.ts';
import { manualHistory } from '../../cluster/state/state-dir.ts';
import { partsOf } from '../../verify/checkers/parts.ts';
import { findUnwrittenRead } from '../../verify/checkers/values/provenance.ts';
import { findStaleReads, hasApplied } from '../../verify/checkers/staleness/stale-reads.ts';
import { HistoryMistake } from '../../verify/history/mistake.ts';
import type { History } from '../../verify/history/operation.ts';
import { readHistory } from '../../verify/history/read-history.ts';

/** Each search finds one key, and reads the whole history. */
const maxSearches = 50;

/**
 * Removes the keys that clients outside a history have written. A checker sees one history, so it would call their
 * values impossible. All other operations keep their lines.
 */
export function removeForeignKeys(
  recorded: RecordedHistory,
  all: readonly RecordedHistory[],
): { readonly own: RecordedHistory; readonly keys: readonly string[] } {
  const { name, history } = recorded;
  const used = new Set(history.operations.map(({ key }) => key));
  const others = all.filter((one) => one !== recorded && one.history.header.life === history.header.life);
  const endMs =
    recorded.beganMs + history.operations.reduce((last, one) => Math.max(last, one.endMs ?? 0), 0);
  const writes = others.flatMap(({ history: { operations }, beganMs }) =>
    operations.filter(
      ({ f, outcome, startMs }) => f !== 'read' && outcome !== 'fail' && beganMs + (startMs ?? 0) < endMs,
    ),
  );
  const keys = new Set(writes.flatMap(({ key }) => (key !== null && used.has(key) ? [key] : [])));
  let own = removeKeys(recorded, keys);
  // The keys of a load are its own, so a value that it has not written is a real finding there.
  if (name !== manualHistory) return { own, keys: [...keys] };
  for (let i = 0; i < maxSearches; i += 1) {
    const key = findKeyFromElsewhere(own.history);
    if (key === null) break;
    own = removeKeys(recorded, keys.add(key));
  }
  return { own, keys: [...keys] };
}

function findKeyFromElsewhere(history: History): string | null {
  try {
    const findings = partsOf(history, {}).parts.map(({ subject }) => findUnwrittenRead(subject));
    const unwritten = findings.find((one) => one?.verdict === 'violated')?.witness.operations.at(-1);
    if (unwritten !== undefined) return unwritten.key;
    // If a node has applied a write and shows an older value, another client has brought that value back.
    const replaced = findStaleReads(history)?.find(({ read, missed }) => hasApplied(read, missed));
    return replaced?.read.key ?? null;
  } catch (error) {
    // The check reports the mistake.
    if (error instanceof HistoryMistake) return null;
    throw error;
  }
}

function removeKeys(recorded: RecordedHistory, keys: ReadonlySet<string>): RecordedHistory {
  if (keys.size === 0) return recorded;
  const quoted = new Set([...keys].map((key) => JSON.stringify(key)));
  // A quote inside a value has a backslash before it, so only the field itself matches.
  const isForeign = (line: string): boolean =>
    quoted.has(/[{,]"key":("(?:[^"\\]|\\.)*")/.exec(line)?.[1] ?? '');
  const text = recorded.text
    .split('\n')
    .map((line) => (isForeign(line) ? '' : line))
    .join('\n');
  return { ...recorded, text, history: readHistory(text) };
}
