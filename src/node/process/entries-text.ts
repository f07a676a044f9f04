import { bodyText, type Entry } from '../../replication/log/entry.ts';
import { BodyText } from '../../replication/log/entry-caches.ts';

/**
 * A list of entries as JSON. Each body has a line of its own, and JSON has no other line breaks. So the receiver finds
 * the text that it needs for the chain hash and for its log, and does not have to make it again.
 */
export function formatEntries(entries: readonly Entry[]): string {
  let text = '';
  for (const { at, chain, wall, writes, body } of entries) {
    const position = `{"epoch":{"number":${at.epoch.number},"disk":${at.epoch.disk}},"index":${at.index}}`;
    const identified = writes === undefined ? '' : `,"writes":${JSON.stringify(writes)}`;
    if (text !== '') text += ',';
    text += `{"at":${position},"chain":${chain},"wall":${wall}${identified},"body":\n${bodyText(body)}\n}`;
  }
  return `[${text}]`;
}

/** `entries` were just parsed from the message `text`. Earlier releases send it in one line; then nothing happens. */
export function keepBodyTexts(entries: unknown, text: string): void {
  if (!Array.isArray(entries)) return;
  const lines = text.split('\n');
  if (lines.length !== 2 * entries.length + 1) return;
  for (let i = 0; i < entries.length; i += 1) {
    const body = (entries[i] as { readonly body?: unknown } | null)?.body;
    if (typeof body === 'object' && body !== null) BodyText.set(body, lines[2 * i + 1]!);
  }
}
