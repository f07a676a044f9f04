import { createContext, Script, type Context } from 'node:vm';

let runner: { readonly script: Script; readonly context: Context } | undefined;

/**
 * Runs synchronous work that a user's input can make endless. No signal handler or timer runs during such work, so without
 * a limit only SIGKILL would end the command. The work stops without running its `finally` blocks.
 */
export function computeWithin<T>(ms: number, work: () => T, tooSlow: () => Error): T {
  runner ??= { script: new Script('work()'), context: createContext() };
  const run: { hasBegun?: true; result?: T } = {};
  runner.context['work'] = (): void => {
    run.hasBegun = true;
    run.result = work();
  };
  try {
    runner.script.runInContext(runner.context, { timeout: ms, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    // The limit also expires if SIGSTOP pauses the process just before or after the work.
    if (!run.hasBegun) return computeWithin(ms, work, tooSlow);
    if (!('result' in run)) throw tooSlow();
  }
  return run.result as T;
}
