/**
 * Keeps the replication jobs of one CouchDB node running, under `--mode multi-leader`. The node pulls from each source with
 * one transient, continuous job. The jobs keep no checkpoints, so a restored disk misses nothing.
 * CouchDB 3.3 drops a job that fails, and 3.2 waits longer after each failure. So if the link from n1 was cut and works
 * again, `tend` cancels the job for n1, and posts a new one.
 */
import { statSync } from 'node:fs';
import { followLogFile } from '../../cluster/servers/process/log-tail.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { listMeshSources } from '../../replication/multi-leader/servers/topology.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { nullOnStatus, path, type CouchConnection } from './connection.ts';

const logTailBytes = 262_144;

export class PullJobs {
  /** The sources whose jobs have opened both databases, and have not failed since. */
  heard: readonly NodeId[] = [];
  /** For each source that may have a job: the value of `files` when the job was posted, or null if it has failed. */
  readonly #posted = new Map<NodeId, string | null>();
  readonly #node: ServerNode;
  readonly #readLog: () => readonly string[];

  constructor(node: ServerNode) {
    this.#node = node;
    this.#readLog = followLogFile(node.logFile, statSync(node.logFile).size, logTailBytes);
  }

  /**
   * Cancels and posts jobs, so that each reachable source has one that works. `files` names the shard files of the
   * local database, and changes if a client deletes that database and creates it again. All jobs are replaced then,
   * because a running job would not copy its earlier documents again.
   */
  async tend(connection: CouchConnection, files: string): Promise<void> {
    const node = this.#node;
    const setting = node.readSetting();
    const wanted = listMeshSources(node.id, setting);
    this.#noteFailures();
    const tasks = await connection.get<readonly { readonly source?: string }[]>('/_active_tasks');
    const isCurrent = (source: NodeId): boolean => this.#posted.get(source) === files;
    this.heard = wanted.filter(
      (id) => isCurrent(id) && tasks.some(({ source = '' }) => this.#mentions(source, id)),
    );

    // Across a cut, a new job would only fill the log, and the end of an old one blocks the server's scheduler for 5 s.
    const toPost = wanted.filter((id) => !this.heard.includes(id) && node.reaches(id));
    // Jobs whose link works are cancelled first.
    const toCancel = [...this.#posted.keys()]
      .filter((id) => !wanted.includes(id) || (toPost.includes(id) && !isCurrent(id)))
      .toSorted((a, b) => Number(node.reaches(b)) - Number(node.reaches(a)));
    for (const source of toCancel) {
      const job = { ...this.#describeJob(source), cancel: true };
      await connection.send('POST', '/_replicate', job).catch(nullOnStatus(404));
      this.#posted.delete(source);
    }

    // The end of an old job may log a failure, which must not count against the new one.
    this.#noteFailures();
    // The server ignores a job that it has already.
    for (const source of toPost) {
      this.#posted.set(source, files);
      await connection.send('POST', '/_replicate', this.#describeJob(source));
    }
  }

  /** A job whose feed breaks hangs for 30 s before it fails. Until then, only the log tells. */
  #noteFailures(): void {
    const lines = this.#readLog().filter((line) => /(?:_changes\?| Replication ).* failed/.test(line));
    for (const source of this.#posted.keys())
      if (lines.some((line) => this.#mentions(line, source))) this.#posted.set(source, null);
  }

  /** True if the text has the URL of this source. */
  #mentions(text: string, source: NodeId): boolean {
    return text.includes(`:${this.#node.readSetting().peers[source]}/`);
  }

  #describeJob(source: NodeId): object {
    const { user: username, password, database, port: ownPort } = this.#node.endpoint;
    const locate = (port: number): object => ({
      url: path`http://127.0.0.1:${port}/${database!}`,
      auth: { basic: { username, password } },
    });
    return {
      source: locate(this.#node.readSetting().peers[source]!),
      target: locate(ownPort),
      continuous: true,
      create_target: true,
    };
  }
}
