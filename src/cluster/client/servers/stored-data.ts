import { requireWriter, type ReadStoredData } from '../read-dataset.ts';
import { askServer } from './drivers.ts';

/** Reads all rows and keys at the server that takes writes, for the comparison of two runs of a user's program. */
export const readServerData: ReadStoredData = (snapshot, cluster, patience, only, readTable) =>
  askServer(
    cluster,
    requireWriter(snapshot),
    async (driver) =>
      (await driver.readStoredData?.(only, readTable)) ?? 'replab does not compare runs on this engine',
    patience,
  );
