import { requireWriter, type ReadStoredData } from '../read-dataset.ts';
import { askServer } from './drivers.ts';

export const readServerData: ReadStoredData = (snapshot, cluster, patience, only) =>
  askServer(
    cluster,
    requireWriter(snapshot),
    async (driver) => (await driver.readStoredData?.(only)) ?? 'replab does not compare runs on this engine',
    patience,
  );
