import { createContext, Script, type Context } from 'node:vm';

let runner: { readonly script: Script; readonly context: Context } | undefined;

/**
 * Runs synchronous work that a user's input can make endless. No signal handler or timer runs during such work, so without
 * a limit only SIGKILL would end the command. The work stops without running its `finally` blocks.
 */
export function computeWithin<T>(ms: number, work: () => T, tooSlow: () => Error): T {
  runner ??= { script: new Script('work()'), context: createContext() };
  try {
    return runner.script.runInContext(Object.assign(runner.context, { work }), {
      timeout: ms,
      displayErrors: false,
    }) as T;
  } catch (error) {
    throw (error as NodeJS.ErrnoException | null)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT'
      ? tooSlow()
      : error;
  }
}
