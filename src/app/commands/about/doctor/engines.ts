import { realEngines } from '../../../../engines/engines.ts';
import { adviseInstall, describeAbsence } from '../engines.ts';
import type { Check, MachineFinding } from './check.ts';

export const enginesCheck: Check = {
  title: 'Engines',
  async look({ env }) {
    const real = realEngines.map(async (engine): Promise<MachineFinding> => {
      const found = await engine.find(env);
      return found === null
        ? {
            level: 'note',
            what: `${engine.name} is ${describeAbsence(env)}.`,
            fix: adviseInstall(engine, env),
          }
        : { level: 'ok', what: `${engine.name} ${found.version} is installed: ${found.server}.` };
    });
    return [
      { level: 'ok', what: 'The built-in engine, replab, needs nothing else.' },
      ...(await Promise.all(real)),
    ];
  },
};
