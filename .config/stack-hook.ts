/**
 * Makes all stacks of a process or thread name source lines, whoever prints them. V8 calls this hook only when code
 * reads a stack, so a run without an error loads nothing. The library has no hook, because the process is not its own.
 */
import type * as SourceLines from '../src/cluster/control/source-lines.ts';

export function installStackHook(): void {
  const formatStack = Error.prepareStackTrace;
  Error.prepareStackTrace = (error, frames): unknown => {
    const stack: unknown = formatStack(error, frames);
    try {
      const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);
      return (require('./source-lines.cjs') as typeof SourceLines).mapStack(stack as string);
    } catch {
      // An error here would hide the error that is being reported.
      return stack;
    }
  };
}
