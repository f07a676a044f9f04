/** The numbers and fields of the MySQL protocol, with the additions of MariaDB. */
import { ByteBuffer } from '../buffers.ts';
import { readLatin1 } from '../latin1.ts';

export const mysqlCommands = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  listFields: 0x04,
  statistics: 0x09,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  setOption: 0x1b,
  fetch: 0x1c,
  resetConnection: 0x1f,
  executeBulk: 0xfa,
  /** These two are no commands, but the server answers them in the same way. */
  connect: -1,
  logIn: -2,
} as const;

export const mysqlStatus = {
  inTransaction: 0x1,
  autocommit: 0x2,
  moreResults: 0x8,
  cursorExists: 0x40,
  noBackslashEscapes: 0x200,
  inReadOnlyTransaction: 0x2000,
  stateChanged: 0x4000,
} as const;

/** The first byte of a reply. `end` follows the last row, as an EOF packet or as an OK packet. */
export const mysqlReplies = { ok: 0x00, fileRequest: 0xfb, end: 0xfe, error: 0xff } as const;

/** Reads the fields of a payload. Behind its end, it finds zeros and empty texts. */
export class MysqlFields {
  at: number;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.#bytes.length;
  }

  readInt(size: number): number {
    let value = 0;
    for (let i = size - 1; i >= 0; i -= 1) value = value * 256 + (this.#bytes[this.at + i] ?? 0);
    this.at += size;
    return value;
  }

  /** A number in one, three, four or nine bytes. NULL counts as 0. */
  readLength(): number {
    const first = this.readInt(1);
    return first < 0xfb ? first : this.readInt([0, 2, 3, 8, 0][first - 0xfb]!);
  }

  readBytes(size = this.readLength()): Uint8Array {
    return this.#bytes.subarray(this.at, (this.at += size));
  }

  readUntilZero(): Uint8Array {
    const end = this.#bytes.indexOf(0, this.at);
    return this.readBytes((end === -1 ? this.#bytes.length : end) - this.at + 1).subarray(
      0,
      end === -1 ? undefined : -1,
    );
  }
}

/** An OK packet, or an EOF packet. */
export interface MysqlOk {
  /** Its bytes before the status. */
  readonly head: Uint8Array;
  readonly affected: number;
  readonly status: number;
  readonly warnings: number;
  /** Such as `Rows matched: 1  Changed: 0  Warnings: 0`, in the language of the session. */
  readonly info: Uint8Array;
  /** The reports about the state of the session. `gtid` is not null in the one that reports a commit. */
  readonly trackers: readonly { readonly bytes: Uint8Array; readonly gtid: string | null }[];
}

const none = new Uint8Array(0);

export function readMysqlEof(payload: Uint8Array): MysqlOk {
  const fields = new MysqlFields(payload, 1);
  const [warnings, status] = [fields.readInt(2), fields.readInt(2)];
  return { head: none, affected: 0, status, warnings, info: none, trackers: [] };
}

export function readMysqlOk(payload: Uint8Array): MysqlOk {
  const fields = new MysqlFields(payload, 1);
  const affected = fields.readLength();
  fields.readLength();
  const head = payload.subarray(0, fields.at);
  const [status, warnings] = [fields.readInt(2), fields.readInt(2)];
  const info = fields.isAtEnd ? none : fields.readBytes();
  return {
    head,
    affected,
    status,
    warnings,
    info,
    trackers: fields.isAtEnd ? [] : readTrackers(fields.readBytes()),
  };
}

const trackerTypes = { variable: 0, gtids: 3 };

function readTrackers(bytes: Uint8Array): MysqlOk['trackers'] {
  const trackers = [];
  for (const all = new MysqlFields(bytes); !all.isAtEnd;) {
    const from = all.at;
    const type = all.readInt(1);
    // A list of GTIDs begins with the number of its encoding.
    const data = new MysqlFields(all.readBytes(), type === trackerTypes.gtids ? 1 : 0);
    const hasGtid =
      type === trackerTypes.gtids ||
      (type === trackerTypes.variable && readLatin1(data.readBytes()) === 'last_gtid');
    trackers.push({
      bytes: bytes.subarray(from, all.at),
      gtid: hasGtid ? readLatin1(data.readBytes()) : null,
    });
  }
  return trackers;
}

export function buildMysqlEof({ warnings, status }: Pick<MysqlOk, 'warnings' | 'status'>): Uint8Array {
  return Uint8Array.of(mysqlReplies.end, warnings, warnings >> 8, status, status >> 8);
}

export function buildMysqlOk({ head, status, warnings, info, trackers }: MysqlOk): Uint8Array {
  const payload = new ByteBuffer();
  const addLength = (n: number): void =>
    payload.add(n < 0xfb ? Uint8Array.of(n) : Uint8Array.of(0xfc, n, n >> 8));
  payload.add(head);
  payload.add(Uint8Array.of(status, status >> 8, warnings, warnings >> 8));
  if (info.length > 0 || trackers.length > 0) addLength(info.length);
  payload.add(info);
  if (trackers.length > 0) addLength(trackers.reduce((sum, { bytes }) => sum + bytes.length, 0));
  for (const { bytes } of trackers) payload.add(bytes);
  return payload.take();
}
