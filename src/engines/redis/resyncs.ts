import { open } from 'node:fs/promises';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';

/** The lines since the start of a server fit into this, when it is first read. */
const tailBytes = 64 * 1024;

/** Turns lines of a replica's log into events. INFO does not tell a replica whether its last resync was partial. */
export class ResyncWatcher {
  readonly #node: ServerNode;
  #position = 0;
  #source: NodeId | null = null;
  #bytes: number | null = null;
  #copyFromMs = 0;
  #isReading = false;

  constructor(node: ServerNode) {
    this.#node = node;
  }

  /** `pid` tells the lines of this server from those of its earlier runs. */
  async read(pid: string): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const text = await this.#readNewLines().catch(() => '');
    this.#isReading = false;
    for (const line of text.split('\n')) if (line.startsWith(`${pid}:`)) this.#take(line);
  }

  async #readNewLines(): Promise<string> {
    const file = await open(this.#node.logFile);
    try {
      const { size } = await file.stat();
      const from = Math.max(size < this.#position ? 0 : this.#position, size - tailBytes);
      if (from === size) return '';
      const { buffer, bytesRead } = await file.read(Buffer.alloc(size - from), { position: from });
      const text = buffer.toString('latin1', 0, bytesRead).replace(/[^\n]*$/, '');
      this.#position = from + text.length;
      return text;
    } finally {
      await file.close();
    }
  }

  /** Valkey writes PRIMARY where Redis writes MASTER. */
  #take(line: string): void {
    const port = /onnecting to (?:MASTER|PRIMARY) 127\.0\.0\.1:(\d+)/.exec(line)?.[1];
    if (port !== undefined) this.#source = this.#node.findNode('127.0.0.1', Number(port));
    const bytes = /sync: receiving (\d+) bytes/.exec(line)?.[1];
    if (bytes !== undefined) this.#bytes = Number(bytes);
    const atMs = Date.parse(line.split(' ').slice(1, 5).join(' '));
    if (line.includes('Full resync from')) this.#copyFromMs = atMs;
    const from = this.#source;
    if (line.includes('Successful partial resynchronization'))
      this.#node.note('subscribed', { from, resync: 'partial' });
    if (!line.includes('sync: Finished with success')) return;
    this.#node.note('snapshot-installed', { from, bytes: this.#bytes, ms: atMs - this.#copyFromMs });
    this.#node.note('subscribed', { from, resync: 'full' });
  }
}
