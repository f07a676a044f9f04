import { expect, test } from 'vitest';
import type { ServerNode } from '../../src/cluster/servers/server.ts';
import { readWalTail } from '../../src/engines/postgres/physical/tail/wal-tail.ts';
import type { ServerStatus } from '../../src/replication/single-leader/servers/status.ts';

test('the dropped rows of a PostgreSQL that is newer than the reader are not known', async () => {
  const node = { installation: { version: '19.0' } } as ServerNode;
  expect(await readWalTail(node, {} as ServerStatus, 0, Promise.resolve([]))).toEqual({
    count: 0,
    rows: [],
    unknown: 'replab reads the WAL of PostgreSQL only up to version 18',
  });
});
