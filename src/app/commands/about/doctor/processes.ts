import { killIdentity, waitGone } from '../../../../cluster/os/process-identity.ts';
import { strayProcesses } from '../../../../cluster/state/stray-processes.ts';
import type { Check, MachineFinding } from './check.ts';

const endMs = 3000;

/** Finds nodes and loads without a supervisor, and supervisors whose cluster directory is gone or replaced. */
export const processesCheck: Check = {
  title: 'Processes',
  async look({ root }) {
    const strays = await strayProcesses(root);
    if (strays === null)
      return [
        {
          level: 'note',
          what: `replab cannot look for stray processes: \`ps\` fails, or cannot show the path ${root}.`,
        },
      ];
    if (strays.length === 0) return [{ level: 'ok', what: 'No process runs without its cluster.' }];
    return strays.map(({ identity, what }): MachineFinding => {
      const { pid } = identity;
      const why =
        what === 'supervisor' ? 'although its cluster directory is gone or replaced' : 'without a supervisor';
      return {
        level: 'left',
        what: `A ${what} runs ${why}: pid ${pid}.`,
        async remove() {
          killIdentity(identity, 'SIGKILL');
          const left = await waitGone([identity], endMs);
          if (left.length > 0) throw new Error(`pid ${pid} does not end`);
        },
      };
    });
  },
};
