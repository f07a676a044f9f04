import { requireWriter, type ReadStoredData } from '../../../cluster/client/read-dataset.ts';
import { listStringKeys } from '../../../model/dataset.ts';
import { showKey } from '../../../replication/multi-leader/data/views.ts';
import { readClusterRows } from './read-rows.ts';
import { readRegionSettings } from './view.ts';

export const readRegionData: ReadStoredData = async (snapshot, cluster) => {
  const { read, silent } = await readClusterRows([requireWriter(snapshot)], cluster);
  if (read[0] === undefined) return `${silent[0]!.node}: ${silent[0]!.reason}`;
  const settings = readRegionSettings(snapshot);
  const keys = listStringKeys(Array.from(read[0].keys, ([key, stored]) => [key, showKey(stored, settings)]));
  return { keys, tables: [], unread: [] };
};
