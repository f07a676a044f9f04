import { once } from 'node:events';
import { connect } from 'node:net';
import { bytes, flags, listPackets, login, packet, type Talk } from '../../../wire/mysql/talk.ts';

/**
 * A text is a query, and a buffer is the payload of any command. In a command about a prepared statement, the client fills in
 * the id of the last one. A list is a pipeline. A `file` answers LOAD DATA LOCAL.
 */
export type Step = string | Buffer | readonly string[] | { readonly sql: string; readonly file: string };

export interface Manner {
  readonly asked: number;
  readonly maria?: number;
}

export type Side = 'fromClient' | 'fromServer';

/** The answer to this command marks the end of all earlier ones, and changes nothing in the session. */
const statistics = packet(0, bytes(0x09));
const isStatistics = (one: Buffer) => one.toString('latin1', 4, 11) === 'Uptime:';

/** A session at the real server, through a conversation or directly. It shows the packets that a driver would get. */
export async function openRawSession(port: number, { asked, maria }: Manner, talk?: Talk) {
  const socket = connect({ host: '127.0.0.1', port, noDelay: true });
  const closed = once(socket, 'close');
  const received = talk?.received ?? [];
  const inputs: [Side, Uint8Array][] = [];
  let [written, seen] = [0, 0];
  let id: Buffer = Buffer.alloc(4);
  const feed = (side: Side, chunk: Uint8Array) => {
    if (talk === undefined) return void (side === 'fromClient' ? socket.write(chunk) : received.push(chunk));
    inputs.push([side, chunk]);
    talk.conversation[side](chunk);
    while (written < talk.sent.length) socket.write(talk.sent[written++]!);
  };
  socket.on('data', (chunk: Buffer) => feed('fromServer', chunk));
  const readUntil = async (isLast: (one: Buffer) => boolean): Promise<Buffer[]> => {
    for (; ; await once(socket, 'data')) {
      const packets = listPackets(Buffer.concat(received).subarray(seen));
      if (!talk?.hasFired && !packets.some(isLast)) continue;
      seen += packets.reduce((sum, one) => sum + one.length, 0);
      return packets.filter((one) => !isStatistics(one));
    }
  };
  const [greeting] = await readUntil(() => true);
  const isMaria = greeting!.includes('MariaDB');
  const plugin = isMaria ? 'mysql_native_password' : 'caching_sha2_password';
  const own = isMaria ? asked & ~flags.queryAttributes : asked;
  feed('fromClient', login(own, plugin, isMaria ? maria : 0));
  const welcome = await readUntil((one) => one[4] === 0 || one[4] === 0xff);
  const query = (sql: string) => packet(0, bytes(3, own & flags.queryAttributes ? '\0\u0001' : '', sql));

  const say = async (step: Step): Promise<Buffer[]> => {
    const earlier: Buffer[] = [];
    let request: Buffer;
    if (typeof step === 'string') request = query(step);
    else if (Buffer.isBuffer(step) && step[0] === 0x11) {
      // The server names its own plugin, with a random challenge.
      feed('fromClient', packet(0, step));
      await readUntil((one) => one[4] === 0xfe);
      request = packet(2, bytes());
    } else if (Buffer.isBuffer(step))
      request = packet(
        0,
        [0x17, 0x18, 0x19, 0x1c, 0xfa].includes(step[0]!) ? bytes(step[0]!, id, step.subarray(1)) : step,
      );
    else if ('file' in step) {
      feed('fromClient', query(step.sql));
      earlier.push(...(await readUntil((one) => one[4] === 0xfb)));
      const number = earlier.at(-1)![3]!;
      request = bytes(packet(number + 1, bytes(step.file)), step.file && packet(number + 2, bytes()));
    } else request = bytes(...step.map(query));
    feed('fromClient', bytes(request, statistics));
    const packets = [...earlier, ...(await readUntil(isStatistics))];
    if (Buffer.isBuffer(step) && step[0] === 0x16 && packets[0]?.[4] === 0) {
      id = Buffer.from(packets[0].subarray(5, 9));
      packets[0].fill(0, 5, 9);
    }
    return packets;
  };
  return { say, welcome, inputs, close: () => (socket.end(), closed) };
}
