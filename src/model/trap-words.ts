import { shortenToCells } from '../lib/cells.ts';
import { escapeControls } from '../lib/controls.ts';
import { shortenLists } from '../lib/sql/shorten-lists.ts';
import { count } from '../lib/text.ts';
import type { TrapEffect, TrapView } from './commit.ts';

export const trapEffectSummaries: Readonly<Record<TrapEffect, string>> = {
  'lose-request': 'the commit never reaches the server, and the connection breaks',
  'lose-reply': 'the write commits, and the connection breaks before the reply',
  hang: 'the write commits, and no reply comes',
};

/** The start of a statement, on one line and fit for a terminal. */
export function shortenStatement(statement: string, cells = 120): string {
  return shortenToCells(escapeControls(shortenLists(statement.replaceAll(/\s+/g, ' ').trim())), cells);
}

/** `fired at n1: INCR x`, or `not fired; 2 matching commits passed`. */
export function describeTrapState({ passed, fired }: TrapView, cells?: number): string {
  if (fired !== null) return `fired at ${fired.node}: ${shortenStatement(fired.statement, cells)}`;
  return passed === 0 ? 'not fired' : `not fired; ${count(passed, 'matching commit')} passed`;
}

/** A clause for each kind of traffic in which a trap may have missed commits. */
export function listTrapBlindSpots({ unread }: TrapView): readonly string[] {
  return unread.map(
    ({ reason, connections }) => `could not read ${count(connections, 'connection')}: ${reason}`,
  );
}
