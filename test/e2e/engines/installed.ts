import { findEngine } from '../../../src/engines/engines.ts';

/** For `describe.skipIf(!(await isEngineInstalled('redis')))`. If the engine is missing, it prints why tests are skipped. */
export async function isEngineInstalled(name: string): Promise<boolean> {
  const engine = findEngine(name);
  if (engine === null) throw new Error(`the table of engines has no row ${name}`);
  const { database } = engine;
  if (database === null || (await database.find(process.env)) !== null) return true;
  console.warn(
    `tests are skipped because ${engine.title} is missing (apt install ${database.packages.debian})`,
  );
  return false;
}
