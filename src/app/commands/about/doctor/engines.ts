import { adviseInstall } from '../../../../cluster/control/errors/install-errors.ts';
import { listInstallFacts } from '../../../../cluster/installations/require-engine.ts';
import { readChoice } from '../../../../cluster/servers/server-choice.ts';
import { engines } from '../../../../engines/engines.ts';
import { describeAbsence } from '../engines.ts';
import type { Check, MachineFinding } from './check.ts';

export const enginesCheck: Check = {
  title: 'Engines',
  async look({ env }) {
    const findings = engines.map(async ({ name, database }): Promise<MachineFinding> => {
      if (database === null)
        return { level: 'ok', what: `The built-in engine, ${name}, needs nothing else.` };
      const found = await database.find(env);
      return found === null
        ? {
            level: 'note',
            what: `${name} is ${describeAbsence(env)}.`,
            fix: adviseInstall(listInstallFacts(database, readChoice(name), env)),
          }
        : { level: 'ok', what: `${name} ${found.version} is installed: ${found.server}.` };
    });
    return await Promise.all(findings);
  },
};
