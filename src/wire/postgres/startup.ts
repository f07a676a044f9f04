import { decodePgText, readPgInt } from './messages.ts';

/**
 * The `application_name` of replab's own connections. The zeros make the startup packet name the parameter twice. No driver
 * does that, and a server sees only the name `replab`.
 */
export const ownPgApplicationName = 'replab\0application_name\0replab';

/** `encryption`: a request for TLS or GSS, which another packet follows. `other`: the proxy passes the connection unread. */
export type PgStartup =
  | { readonly kind: 'incomplete' }
  | { readonly kind: 'encryption'; readonly size: number }
  | { readonly kind: 'session'; readonly size: number; readonly parameters: ReadonlyMap<string, string> }
  /** `reason` is a clause for users. It is null for a cancel request, replication, and replab's own connections. */
  | { readonly kind: 'other'; readonly reason: string | null; readonly isCancelRequest?: true };

export const notPgProtocol = 'a client does not follow the protocol of PostgreSQL';

const codes = { cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 };
const tlsHandshake = 0x16;
/** The server has the same limit. */
const maxSize = 10_004;

/** Reads the first packet of a client, which has no type. */
export function readPgStartup(bytes: Uint8Array): PgStartup {
  if (bytes[0] === tlsHandshake) return { kind: 'other', reason: 'a client speaks TLS' };
  if (bytes.length < 4) return { kind: 'incomplete' };
  const size = readPgInt(bytes, 0);
  if (size < 8 || size > maxSize) return { kind: 'other', reason: notPgProtocol };
  if (bytes.length < size) return { kind: 'incomplete' };
  const code = readPgInt(bytes, 4);
  if (code === codes.tls || code === codes.gss) return { kind: 'encryption', size };
  if (code === codes.cancel) return { kind: 'other', reason: null, isCancelRequest: true };
  if (code >> 16 !== 3) return { kind: 'other', reason: notPgProtocol };
  const text = decodePgText(bytes.subarray(8, size));
  const words = text.split('\0');
  const parameters = new Map<string, string>();
  for (let at = 0; words[at]; at += 2) parameters.set(words[at]!, words[at + 1] ?? '');
  const isOwn = text.includes(`application_name\0${ownPgApplicationName}\0`);
  const replicates = !/^(?:f|of|n|0)/i.test(parameters.get('replication') ?? 'false');
  return isOwn || replicates ? { kind: 'other', reason: null } : { kind: 'session', size, parameters };
}
