/**
 * Describes how `replab lag` makes a node of an engine lag. For example, PostgreSQL has a setting that delays the replay of
 * its log (`by: 'apply'`). For an engine without such a setting, the proxy delays the link to the node (`by: 'link'`).
 */
import type { MessageClass } from '../../replication/messages/message-class.ts';

export interface Lagging {
  /** `apply`: the server receives at once, and obeys `ServerPace.applyDelay`. `link`: the proxy delays what it receives. */
  readonly by: 'apply' | 'link';
  /** What produces a delay and a pause, for messages to the user: `MASTER_DELAY`, `a stopped SQL thread`. */
  readonly delay: string;
  readonly pause: string;
  /** A sentence about an effect that users would not expect. */
  readonly caveat?: string;
  /** The server takes only multiples of this time. */
  readonly stepMs?: number;
  /** The link delays only these messages, so heartbeats pass. */
  readonly only?: readonly MessageClass[];
  /** The servers have timeouts that cannot change while they run. So the delay grows slowly, which leaves no silence. */
  readonly growsSlowly?: true;
  /** The leader steps down if it does not hear a majority. */
  readonly needsMajority?: true;
  /** The requests whose changes travel in the log, and would wait for the lag. */
  readonly delaysChanges?: readonly ('members' | 'settings')[];
}

export const laggingByLink: Lagging = { by: 'link', delay: 'a delayed link', pause: 'a held link' };

export function delaysHeartbeats({ by, only }: Lagging): boolean {
  return by === 'link' && only === undefined;
}

/** The settings that a server needs under the present lags and slow links. */
export interface ServerPace {
  /** In ms. Absent: it applies each write at once. */
  readonly applyDelay?: number | 'paused';
  /** A fault delays its replication, so its timeouts must be `endlessMs`. That ends when the link is cut or the peer stops. */
  readonly isPatient?: true;
}

/** A week. It stands for "never" in timers and settings, many of which end at 2^31 ms. */
export const endlessMs = 7 * 24 * 3_600_000;
