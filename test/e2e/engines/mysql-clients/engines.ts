import { describe } from 'vitest';
import { isEngineInstalled } from '../installed.ts';

/** The engines that speak the protocol of MySQL. */
export const mysqlEngines: string[] = ['mariadb', 'mysql'];

/** Declares a suite for each engine, whose name follows `title`. That of a missing engine is skipped. */
export async function describeEngines(title: string, declare: (engine: string) => void): Promise<void> {
  for (const engine of mysqlEngines)
    describe.skipIf(!(await isEngineInstalled(engine)))(`${title} ${engine}`, () => {
      declare(engine);
    });
}
