import { plainDisk } from '../../cluster/servers/process/server-runner.ts';
import type { EngineHosting } from '../../cluster/supervisor/supervisor-kind.ts';
import { assert } from '../../lib/assert.ts';
import { ProgramNetwork } from './network.ts';
import { ProgramProcess } from './process.ts';
import { programLimits } from './protocol.ts';

export const programHosting: EngineHosting = {
  loadRunner(record) {
    const { program } = record.now.spec;
    assert(program !== undefined, 'a cluster of programs has a command');
    const network = new ProgramNetwork();
    return Promise.resolve({
      // This is generous, so that the limit of `ProgramProcess` for `init` comes first, with its more exact error.
      bootMs: 3 * programLimits.initMs,
      disk: plainDisk,
      start(options) {
        network.enterIncarnation(record.now.life);
        return new ProgramProcess(options, program, network);
      },
    });
  },
  // There is nothing to clean up. But an engine with `cleanUp` always gets a reaper: a process that also ends the
  // children of programs if the supervisor dies.
  cleanUp: () => Promise.resolve(),
};
