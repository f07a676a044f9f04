import { requireWriter, type ReadStoredData } from '../read-dataset.ts';
import { askServer } from './drivers.ts';

export const readServerData: ReadStoredData = (snapshot, cluster, patience, only, readTable) =>
  askServer(
    cluster,
    requireWriter(snapshot),
    async (driver) =>
      (await driver.readStoredData?.(only, readTable)) ?? 'replab does not compare runs on this engine',
    patience,
  );
