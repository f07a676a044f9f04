/** The kernel's state of each TCP socket on Linux. See proc_net(5). */
import { readTcpTables } from './proc.ts';

/** One end of a TCP connection. */
export interface PortPair {
  readonly localPort: number;
  readonly remotePort: number;
}

export interface TcpRow extends PortPair {
  /** 0 after the process has closed the socket. */
  readonly inode: number;
  readonly isEstablished: boolean;
  readonly unacknowledgedBytes: number;
  /** The time until the keepalive timer fires. Null without keepalive, and while bytes are unacknowledged. */
  readonly keepaliveMs: number | null;
}

const establishedState = 1;
const keepaliveTimer = 2;
const tickMs = 10;
const rowPattern = /^ *\d+: \w+:(\w+) \w+:(\w+) (\w+) (\w+):\w+ (\w+):(\w+) \w+ +\d+ +\d+ (\d+)/gm;

/** The kernel can omit a row while other rows change. */
export async function readTcpRows(): Promise<readonly TcpRow[]> {
  return [...(await readTcpTables()).join('\n').matchAll(rowPattern)].map((fields) => {
    const readHex = (at: number): number => Number.parseInt(fields[at]!, 16);
    return {
      localPort: readHex(1),
      remotePort: readHex(2),
      isEstablished: readHex(3) === establishedState,
      unacknowledgedBytes: readHex(4),
      keepaliveMs: readHex(5) === keepaliveTimer ? readHex(6) * tickMs : null,
      inode: Number(fields[7]),
    };
  });
}
