import { copyReasons } from '../../replication/log/copy-reasons.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { followLogFile } from '../../cluster/servers/process/log-tail.ts';
import { tryOr } from '../../lib/try-or.ts';

/** The first read takes this much from the end of the log, which is enough for all lines since the server started. */
const tailBytes = 64 * 1024;

/** Turns lines of a replica's log into events. INFO does not tell a replica whether its last resync was partial. */
export class ResyncWatcher {
  readonly #node: ServerNode;
  readonly #readLines: () => readonly string[];
  #source: NodeId | null = null;
  #bytes: number | null = null;
  #copyFromMs = 0;
  /** The replication id from which the replica has asked to continue; null if it has no position. */
  #askedId: string | null = null;
  #why = '';

  constructor(node: ServerNode) {
    this.#node = node;
    this.#readLines = followLogFile(node.logFile, 0, tailBytes);
  }

  /** `pid` tells the lines of this server from those of its earlier runs. */
  read(pid: string): void {
    for (const line of tryOr(this.#readLines, [])) if (line.startsWith(`${pid}:`)) this.#take(line);
  }

  /** Valkey writes PRIMARY where Redis writes MASTER. */
  #take(line: string): void {
    const port = /onnecting to (?:MASTER|PRIMARY) 127\.0\.0\.1:(\d+)/.exec(line)?.[1];
    if (port !== undefined) this.#source = this.#node.findNode('127.0.0.1', Number(port));
    const bytes = /sync: receiving (\d+) bytes/.exec(line)?.[1];
    if (bytes !== undefined) this.#bytes = Number(bytes);
    const atMs = Date.parse(line.split(' ').slice(1, 5).join(' '));
    if (line.includes('Partial resynchronization not possible')) this.#askedId = null;
    this.#askedId = /partial resynchronization \(request (\w+):/.exec(line)?.[1] ?? this.#askedId;
    if (line.includes('Full resync from')) {
      this.#copyFromMs = atMs;
      this.#why = this.#explainFullResync(line);
    }
    const from = this.#source;
    if (line.includes('Successful partial resynchronization'))
      this.#node.note('subscribed', { from, resync: 'partial' });
    if (!line.includes('sync: Finished with success')) return;
    this.#node.note('snapshot-installed', {
      from,
      bytes: this.#bytes,
      ms: atMs - this.#copyFromMs,
      why: this.#why,
    });
    this.#node.note('subscribed', { from, resync: 'full' });
  }

  /** `line` has the master's replication id. After a failover that id is new, and the master tells no replica more. */
  #explainFullResync(line: string): string {
    if (this.#askedId === null) return 'it has no position in the log';
    if (line.includes(this.#askedId)) return copyReasons.logGone;
    return `its log has forked from that of a new leader, or ${copyReasons.logGone}`;
  }
}
