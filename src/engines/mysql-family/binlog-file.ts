// The events of a binary log have headers with a type and a length. They show without another process whether a failover
// has dropped anything, and whether the text of the engine's tool tells all of it.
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
  for (let at = 4, end; at + headerBytes <= file.length; at = end) {
    end = at + file.readUInt32LE(at + 9);
    if (end < at + headerBytes || end > file.length) return;
    yield {
      at,
      type: file[at + 4]!,
      server: file.readUInt32LE(at + 5),
      body: file.subarray(at + headerBytes, end),
    };
  }
}
