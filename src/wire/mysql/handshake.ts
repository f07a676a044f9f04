/**
 * Reads the capability flags in the server's greeting and the client's login, which decide the format of all later packets.
 *
 * If a trap or a check is on when a connection begins, the proxy *adapts* both packets. It removes TLS and compression from
 * the greeting, so that it can read the traffic. It adds SESSION_TRACK and DEPRECATE_EOF to the login, so that each reply
 * can carry the GTID of its commit; the replies must then be converted back for the client. Other connections have GTIDs
 * only as far as the client's own flags allow.
 */
import { readLatin1 } from '../latin1.ts';
import { readUtf8 } from '../utf8.ts';
import { MysqlFields } from './protocol.ts';

/** replab's own connections have this connection attribute, and the proxy does not read them. */
export const ownMysqlAttribute = 'replab_own_connection';
export const notMysqlProtocol = 'a connection does not follow the protocol of MySQL';

const flags = {
  /** MariaDB clears it, and then has more flags. */
  mysql: 1 << 0,
  database: 1 << 3,
  zlib: 1 << 5,
  protocol41: 1 << 9,
  tls: 1 << 11,
  multiStatements: 1 << 16,
  longAuthData: 1 << 21,
  sessionTrack: 1 << 23,
  deprecateEof: 1 << 24,
  optionalMetadata: 1 << 25,
  zstd: 1 << 26,
  queryAttributes: 1 << 27,
};
const mariaCacheMetadata = 1 << 4;
const unreadable = flags.tls | flags.zlib | flags.zstd;
/** Only with both does each reply report its commit. */
const reporting = flags.sessionTrack | flags.deprecateEof;

export class MysqlHandshake {
  isMaria = false;
  /** As in the greeting. MariaDB 10 puts `5.5.5-` before it. */
  version = '';
  database = '';
  allowsMultiStatements = false;
  #offered = 0;
  #offeredByMaria = 0;
  /** The flags that the client believes to be in force, and those that the server does. Adapting makes them differ. */
  #clientFlags = 0;
  #serverFlags = 0;
  #mariaFlags = 0;

  get isChanged(): boolean {
    return this.#clientFlags !== this.#serverFlags;
  }

  /** Each reply of the server can report its commit. */
  get reportsCommits(): boolean {
    return (this.#serverFlags & reporting) === reporting;
  }

  get serverTracks(): boolean {
    return (this.#serverFlags & flags.sessionTrack) !== 0;
  }

  get clientTracks(): boolean {
    return (this.#clientFlags & flags.sessionTrack) !== 0;
  }

  get serverSendsEof(): boolean {
    return (this.#serverFlags & flags.deprecateEof) === 0;
  }

  get clientWantsEof(): boolean {
    return (this.#clientFlags & flags.deprecateEof) === 0;
  }

  get hasQueryAttributes(): boolean {
    return (this.#clientFlags & flags.queryAttributes) !== 0;
  }

  /** A byte behind the number of columns says whether their definitions follow. */
  get maySkipColumns(): boolean {
    return (
      (this.#clientFlags & flags.optionalMetadata) !== 0 || (this.#mariaFlags & mariaCacheMetadata) !== 0
    );
  }

  /** With `adapts`, it changes the payload in place. */
  readGreeting(payload: Uint8Array, adapts: boolean): void {
    const fields = new MysqlFields(payload, 1);
    this.version = readLatin1(fields.readUntilZero());
    // The flags come in two halves. Before them are the connection id (4 bytes), the salt (8) and a filler. Between them
    // are the character set (1) and the status (2).
    const at = fields.at + 13;
    const offsets = [at, at + 1, at + 5, at + 6];
    this.#offered = offsets.reduce((all, offset, i) => all | ((payload[offset] ?? 0) << (8 * i)), 0);
    this.isMaria = (this.#offered & flags.mysql) === 0;
    if (this.isMaria) this.#offeredByMaria = payload[at + 14] ?? 0;
    if (!adapts) return;
    this.#offered &= ~unreadable;
    writeFlags(payload, offsets, this.#offered);
  }

  /**
   * With `adapts`, it changes the payload in place. Undefined: the proxy can read this connection. Otherwise the result is
   * the reason for users why it cannot, or null for a connection of replab itself.
   */
  readLogin(payload: Uint8Array, adapts: boolean): string | null | undefined {
    const asked = new MysqlFields(payload).readInt(4);
    if (readLatin1(payload).includes(ownMysqlAttribute)) return null;
    if (payload.length < 32 || !(asked & flags.protocol41)) return notMysqlProtocol;
    if (asked & flags.tls) return 'a client speaks TLS';

    this.#clientFlags = this.#serverFlags = asked & this.#offered;
    if (this.#clientFlags & unreadable) return 'a client compresses its traffic';
    this.#mariaFlags = asked & flags.mysql ? 0 : payload[28]! & this.#offeredByMaria;
    this.allowsMultiStatements = (asked & flags.multiStatements) !== 0;
    if (asked & flags.database) this.readDatabase(payload, 32, (asked & flags.longAuthData) !== 0);

    if (!adapts) return undefined;
    this.#serverFlags |= reporting & this.#offered;
    writeFlags(payload, [0, 1, 2, 3], (asked & ~unreadable) | this.#serverFlags);
    return undefined;
  }

  /** In a login and in COM_CHANGE_USER, the database follows the user and the proof of the password. */
  readDatabase(payload: Uint8Array, userAt: number, isProofLong = false): void {
    const fields = new MysqlFields(payload, userAt);
    fields.readUntilZero();
    fields.readBytes(isProofLong ? fields.readLength() : fields.readInt(1));
    this.database = readUtf8(fields.readUntilZero());
  }
}

function writeFlags(payload: Uint8Array, offsets: readonly number[], value: number): void {
  for (const [i, offset] of offsets.entries()) payload[offset] = value >> (8 * i);
}
