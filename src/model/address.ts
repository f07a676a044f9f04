import { longestTimerMs, parseDuration } from '../lib/duration.ts';

/** The behaviour of the cluster address when the leader changes: the value of `--address`. */
export type AddressBehaviour =
  | { readonly kind: 'close' | 'silent' | 'blackhole' }
  | { readonly kind: 'stale'; readonly forMs: number };

/** The values of `--address`, `--replica-address` and `--port`. Port 0 lets the kernel choose. */
export interface AddressChoice {
  readonly behaviour?: string | undefined;
  readonly replicaBehaviour?: string | undefined;
  readonly port?: number | undefined;
}

/** The connections that programs have made through the addresses since `up`. */
export interface AddressConnections {
  readonly opened: number;
  readonly openedToReplicas: number;
  /** They went to the address of one node or of a Sentinel. Only this count includes replab's own commands and loads. */
  readonly openedToNodes?: number;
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
  /** They came through the address of the followers, and are open now at the leader although a follower is available. */
  readonly readersAtLeader?: number;
  /** All that `readersAtLeader` has counted, also those that are closed by now. */
  readonly readersStayed?: number;
  /** They came through the address of the followers, and fell silent when their node went down. */
  readonly readersSilenced?: number;
}

export const noAddressConnections: Required<AddressConnections> = {
  opened: 0,
  openedToReplicas: 0,
  openedToNodes: 0,
  closed: 0,
  stayed: 0,
  stuck: 0,
  sentToOldLeader: 0,
  silenced: 0,
  atOldLeader: 0,
  readersAtLeader: 0,
  readersStayed: 0,
  readersSilenced: 0,
};

export const defaultAddressBehaviour = 'close';

export type AddressSettingName = 'address' | 'replica-address';

interface AddressSetting {
  /** The field in which kept data have the value. */
  readonly field: Exclude<keyof AddressChoice, 'port'>;
  /** The values that completion offers. */
  readonly words: readonly string[];
  /** The valid values, as an error names them. */
  readonly forms: string;
  accepts(text: string): boolean;
}

const kinds: readonly string[] = ['close', 'stale', 'silent', 'blackhole'];

/** The options of `up` that choose the behaviour of an address. `set` changes them under the same names. */
export const addressSettings: Readonly<Record<AddressSettingName, AddressSetting>> = {
  address: {
    field: 'behaviour',
    words: ['close', 'stale', 'stale:30s', 'silent', 'blackhole'],
    forms: 'close, stale, silent, blackhole, or stale with a time of at most 24 days, such as stale:30s',
    accepts: (text) => parseAddressBehaviour(text) !== null,
  },
  'replica-address': {
    field: 'replicaBehaviour',
    words: kinds,
    forms: 'close, stale, silent or blackhole',
    accepts: (text) => kinds.includes(text),
  },
};

export function isAddressSetting(name: string): name is AddressSettingName {
  return Object.hasOwn(addressSettings, name);
}

/** Old connections stay open, and get no more data. */
export function isSilencing(behaviour: string | undefined): behaviour is 'silent' | 'blackhole' {
  return behaviour === 'silent' || behaviour === 'blackhole';
}

export function parseAddressBehaviour(text: string): AddressBehaviour | null {
  if (text === 'close' || isSilencing(text)) return { kind: text };
  if (text === 'stale') return { kind: text, forMs: 10_000 };
  const forMs = text.startsWith('stale:') ? parseDuration(text.slice('stale:'.length)) : null;
  return forMs === null || forMs > longestTimerMs ? null : { kind: 'stale', forMs };
}

/** The connections that programs have opened, by any address. */
export function countOpened({ opened, openedToReplicas, openedToNodes = 0 }: AddressConnections): number {
  return opened + openedToReplicas + openedToNodes;
}

/** The address of a server, without its login. */
export function formatServerAddress({
  host,
  port,
}: {
  readonly host: string;
  readonly port: number;
}): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
