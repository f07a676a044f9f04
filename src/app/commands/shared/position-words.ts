import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import type { PositionView } from '../../../replication/log/position-view.ts';

/** Spells out the position of one of the first writes, where a reader meets the notation. Null for later ones. */
export function explainPosition(
  { rules, engine }: ClientKind,
  at: PositionView | null,
  isBrief: boolean,
): string | null {
  // A brief answer shows no position.
  if (at === null || isBrief || !engine.logsEntries) return null;
  const { text, index, number, node } = at;
  // A common log begins with the entries for its epoch and its settings.
  if (rules.hasCommonLog)
    return index > 3
      ? null
      : `${text} is a position: epoch ${number}, leader ${node}, entry ${index} of the log`;
  if (index > 1) return null;
  return rules.locateKey === undefined
    ? `${text} is a position: epoch ${number}, leader ${node}, its change ${index}`
    : `${text} is a version of this key, made by ${node}; other keys can have it too`;
}
