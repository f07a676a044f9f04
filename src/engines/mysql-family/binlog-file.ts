/**
 * Splits the files of a binary log into events, without the server or its tools. That is enough to see whether a failover
 * has dropped any transaction, and to check that the output of mysqlbinlog or mariadb-binlog is complete.
 * A file has 4 magic bytes, and then events. An event's header has its type at byte 4, its server id at 5, and its length at 9.
 */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerNode } from '../../cluster/servers/server.ts';

export interface BinlogEvent {
  readonly at: number;
  readonly type: number;
  /** The `server_id` of its writer. */
  readonly server: number;
  readonly body: Buffer;
}

const headerBytes = 19;

/** The paths of the files, the oldest first. */
export async function listBinlogFiles({ dir }: ServerNode): Promise<readonly string[]> {
  const data = join(dir, 'data');
  const names = (await readdir(data)).filter((name) => /^binlog\.\d+$/.test(name));
  return names.toSorted().map((name) => join(data, name));
}

/** It ends at an event that is incomplete. */
export function* listBinlogEvents(file: Buffer): Generator<BinlogEvent> {
  let at = 4;
  while (at + headerBytes <= file.length) {
    const end = at + file.readUInt32LE(at + 9);
    if (end < at + headerBytes || end > file.length) return;
    yield {
      at,
      type: file[at + 4]!,
      server: file.readUInt32LE(at + 5),
      body: file.subarray(at + headerBytes, end),
    };
    at = end;
  }
}
