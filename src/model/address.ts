import { longestTimerMs, parseDuration } from '../lib/duration.ts';

/** The behaviour of the cluster address when the leader changes: the value of `--address`. */
export type AddressBehaviour =
  | { readonly kind: 'close' | 'silent' }
  | { readonly kind: 'stale'; readonly forMs: number };

/** The values of `--address` and `--port`. Port 0 lets the kernel choose. */
export interface AddressChoice {
  readonly behaviour?: string | undefined;
  readonly port?: number | undefined;
}

/** The connections that programs have made through the addresses since `up`. replab's own commands use none. */
export interface AddressConnections {
  readonly opened: number;
  readonly openedToReplicas: number;
  /** The address has reset them, because their leader was replaced. */
  readonly closed: number;
  /** They stayed open when their leader was replaced, or at an old leader when the stale address moved on. */
  readonly stayed: number;
  /** Those of `stayed` that were still open when the address had moved on. */
  readonly stuck: number;
  /** They were opened to a leader that had already been replaced. */
  readonly sentToOldLeader: number;
  readonly silenced: number;
  /** They are open now, at an old leader or in silence. */
  readonly atOldLeader: number;
}

export const noAddressConnections: AddressConnections = {
  opened: 0,
  openedToReplicas: 0,
  closed: 0,
  stayed: 0,
  stuck: 0,
  sentToOldLeader: 0,
  silenced: 0,
  atOldLeader: 0,
};

export const defaultAddressBehaviour = 'close';
export const addressBehaviourWords = ['close', 'stale', 'stale:30s', 'silent'];
export const addressBehaviourForms =
  'close, stale, silent, or stale with a time of at most 24 days, such as stale:30s';

export function parseAddressBehaviour(text: string): AddressBehaviour | null {
  if (text === 'close' || text === 'silent') return { kind: text };
  if (text === 'stale') return { kind: text, forMs: 10_000 };
  const forMs = text.startsWith('stale:') ? parseDuration(text.slice('stale:'.length)) : null;
  return forMs === null || forMs > longestTimerMs ? null : { kind: 'stale', forMs };
}
