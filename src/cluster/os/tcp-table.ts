/**
 * The kernel's state of each TCP socket on Linux, from /proc/net/tcp. See proc_net(5). All but the last fields are in hex:
 *
 *     sl  local_address rem_address   st tx_queue:rx_queue tr:tm->when retrnsmt uid  timeout inode
 *     3:  0100007F:A029 0100007F:1538 01 00000005:00000000 01:00000014 00000000 1000 0       81234
 *
 * This socket goes from port 41001 to port 5432, is established, and has 5 unacknowledged bytes.
 */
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
  const text = (await readTcpTables()).join('\n');
  const parseHex = (digits: string | undefined): number => Number.parseInt(digits!, 16);
  return [...text.matchAll(rowPattern)].map(([, local, remote, state, txQueue, timer, ticks, inode]) => ({
    localPort: parseHex(local),
    remotePort: parseHex(remote),
    isEstablished: parseHex(state) === establishedState,
    unacknowledgedBytes: parseHex(txQueue),
    keepaliveMs: parseHex(timer) === keepaliveTimer ? parseHex(ticks) * tickMs : null,
    inode: Number(inode),
  }));
}
