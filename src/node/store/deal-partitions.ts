/**
 * Redistributes the partitions of saved leaderless disks, for a cluster whose nodes have changed since the disks were saved.
 * With the sources {n1's directory: [0, 3], n2's directory: [7]}, a disk ends up with exactly those three partitions.
 */
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { rangeOfPartition } from '../../replication/store/versions-core.ts';
import { withStoreErrors } from './database.ts';
import { dataFileName } from './disk-names.ts';
import { writePending } from './version-journal.ts';
import { replayVersionRecords, type PendingVersions } from './version-records.ts';
import { versionTables } from './version-tables.ts';

/** `sources` maps the directory of each source disk to the partitions to take. No process may have any of the disks open. */
export function replacePartitions(dir: string, sources: ReadonlyMap<string, readonly number[]>): void {
  const file = join(dir, dataFileName(0));
  withStoreErrors(file, () => {
    using sql = new DatabaseSync(file);
    sql.exec('delete from replab_version; delete from replab_partition; delete from replab_version_journal');
    const tables = versionTables(sql, () => {});
    for (const [source, partitions] of sources) {
      const sourceFile = join(source, dataFileName(0));
      sql.prepare('attach ? as source').run(sourceFile);
      sql.exec(`begin; ${partitions.map(copyPartition).join('')}`);

      // The newest rows of the source are in its journal, and not yet in its tables.
      const pending: PendingVersions = new Map();
      Array.from(replayVersionRecords(sql, sourceFile, pending, 'source'));
      for (const [id, part] of pending) if (partitions.includes(id)) writePending(tables, id, part);
      sql.exec('commit; detach source');
    }
  });
}

function copyPartition(partition: number): string {
  const { from, width } = rangeOfPartition(partition);
  return `insert into main.replab_partition select * from source.replab_partition where id = ${partition};
    insert into main.replab_version select * from source.replab_version where hash >= ${from} and hash < ${from + width};`;
}
