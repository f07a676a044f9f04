import { describe } from 'vitest';
import { isEngineInstalled } from '../installed.ts';

/** The engines that speak the protocol of MySQL. */
export const mysqlEngines: string[] = ['mariadb', 'mysql'];
const areInstalled = await Promise.all(mysqlEngines.map(isEngineInstalled));

/** Declares a suite for each engine, whose name follows `title`. That of a missing engine is skipped. */
export function describeEngines(title: string, declare: (engine: string) => void): void {
  for (const [i, engine] of mysqlEngines.entries())
    describe.skipIf(!areInstalled[i])(`${title} ${engine}`, () => {
      declare(engine);
    });
}
