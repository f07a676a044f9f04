/** The names of the files of a disk. SQLite adds a WAL (`-wal`) and its index (`-shm`) to each. */

export const nodeFileName = 'node.db';

/** `data.db` for the first shard, `data-1.db` for the second. */
export function dataFileName(shard: number): string {
  return shard === 0 ? 'data.db' : `data-${shard}.db`;
}

export function isDataFileName(name: string): boolean {
  return /^data(?:-\d+)?\.db$/.test(name);
}

/** The database whose pages `--log wal` replicates: `pages.db` for the first shard, `pages-1.db` for the second. */
export function pageFileName(shard: number): string {
  return dataFileName(shard).replace('data', 'pages');
}
