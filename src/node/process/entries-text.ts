/**
 * Formats the log entries in a message between nodes as JSON, with each entry's body on a line of its own:
 *
 *     [{"at":…,"chain":…,"wall":…,"body":
 *     {…}
 *     }]
 *
 * A follower needs the text of each body, to hash and store it. JSON has no other line breaks, so the follower can cut that
 * text out of the message, and need not serialize the parsed body again.
 */
import { bodyText, type Entry } from '../../replication/log/entry.ts';
import { BodyText } from '../../replication/log/entry-caches.ts';

export function formatEntries(entries: readonly Entry[]): string {
  let text = '';
  for (const { at, chain, wall, writes, body } of entries) {
    const position = `{"epoch":{"number":${at.epoch.number},"disk":${at.epoch.disk}},"index":${at.index}}`;
    const writesField = writes === undefined ? '' : `,"writes":${JSON.stringify(writes)}`;
    if (text !== '') text += ',';
    text += `{"at":${position},"chain":${chain},"wall":${wall}${writesField},"body":\n${bodyText(body)}\n}`;
  }
  return `[${text}]`;
}

/** Caches the text of each body. `entries` were just parsed from `text`. If the lines do not match them, nothing is cached. */
export function keepBodyTexts(entries: unknown, text: string): void {
  if (!Array.isArray(entries)) return;
  const lines = text.split('\n');
  if (lines.length !== 2 * entries.length + 1) return;
  for (let i = 0; i < entries.length; i += 1) {
    const body = (entries[i] as { readonly body?: unknown } | null)?.body;
    if (typeof body === 'object' && body !== null) BodyText.set(body, lines[2 * i + 1]!);
  }
}
