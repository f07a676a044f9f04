/**
 * Sends a statement that is too long to hold in memory, such as an INSERT of 100 MB from a dump. mysql2 builds a request in
 * memory, several times over. So it gets a short stand-in text. When it writes that packet, a hook streams the real
 * statement to the socket instead, in packets of 16 MiB.
 */
import type { Writable } from 'node:stream';
import type { Connection } from 'mysql2';
import { writePieces, type LongText } from '../../cluster/servers/drivers/long-text.ts';

/** The members of a connection of mysql2 that its types lack. */
interface PacketWriter {
  sequenceId: number;
  writePacket(packet: { readonly buffer: Buffer }): void;
}

const standIn = 'the text of a long statement';
const headerBytes = 4;
/** A packet of this size says that another one follows. */
const fullBytes = 2 ** 24 - 1;

/** Returns the text of the query that sends `start` and `rest`. No other request may begin until that has its reply. */
export function prepareLongQuery(
  client: Connection,
  socket: Writable,
  start: string,
  rest: LongText,
): string {
  const writer = client as unknown as PacketWriter;
  const writePacket = writer.writePacket.bind(writer);
  writer.writePacket = (packet) => {
    const body = packet.buffer.toString('latin1', headerBytes);
    if (!body.endsWith(standIn)) return writePacket(packet);
    writer.writePacket = writePacket;

    const first = body.slice(0, -standIn.length) + start;
    const bytes = first.length + rest.bytes;
    // mysql2 checks that the reply has the number after that of the last packet.
    writer.sequenceId = (Math.floor(bytes / fullBytes) + 1) % 256;
    void writePieces(socket, listPackets(bytes, [first], rest.pieces));
  };
  return standIn;
}

/** Puts a header before each `fullBytes` of the text: three bytes of length, and the number of the packet. */
function* listPackets(bytes: number, ...lists: readonly Iterable<string>[]): Generator<string> {
  const formatHeader = (sent: number): string => {
    const header = Buffer.alloc(headerBytes);
    header.writeUIntLE(Math.min(bytes - sent, fullBytes), 0, 3);
    header.writeUInt8((sent / fullBytes) % 256, 3);
    return header.toString('latin1');
  };

  yield formatHeader(0);
  let sent = 0;
  for (const pieces of lists)
    for (let piece of pieces)
      while (piece !== '') {
        const part = piece.slice(0, fullBytes - (sent % fullBytes));
        piece = piece.slice(part.length);
        sent += part.length;
        yield sent % fullBytes === 0 ? part + formatHeader(sent) : part;
      }
}
