import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** A bare connection to `127.0.0.1:41001`; whatever becomes of it is no error of the test. */
export function raw(address: string): Socket {
  const [host, port] = address.split(':');
  const socket = createConnection(Number(port), host);
  socket.on('error', () => {});
  onTestFinished(() => void socket.destroy());
  return socket;
}

/** Sends, and answers with all that comes until the other side closes. */
export function talk(socket: Socket, bytes: string | Buffer): Promise<string> {
  return new Promise((resolve) => {
    let said = '';
    socket.setEncoding('utf8');
    socket.on('data', (data) => (said += String(data)));
    socket.once('close', () => resolve(said));
    socket.write(bytes);
  });
}

/** Ports on 127.0.0.1 that a process listens on: the links of a supervisor, replication among them. */
export function listeners(pid: number): readonly string[] {
  if (process.platform !== 'linux') return [];
  const own = new Set(
    readdirSync(`/proc/${pid}/fd`).map((fd) => {
      try {
        return readlinkSync(`/proc/${pid}/fd/${fd}`);
      } catch {
        return '';
      }
    }),
  );
  return readFileSync('/proc/net/tcp', 'utf8')
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const fields = line.trim().split(/\s+/);
      const isListening = fields[3] === '0A' && own.has(`socket:[${fields[9]}]`);
      return isListening ? [`127.0.0.1:${Number.parseInt(fields[1]!.split(':')[1]!, 16)}`] : [];
    });
}
