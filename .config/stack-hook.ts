/**
 * Makes the stacks in the log of a background process name source lines. It maps a stack when it is printed.
 * `Error.prepareStackTrace` would slow down runs without a crash, because Node.js reads the stack of each socket's error.
 */
import type * as SourceLines from '../src/cluster/os/source-lines.ts';

export function installStackHook(): void {
  const print = console.error.bind(console);
  console.error = (...values: unknown[]): void =>
    print(mapStack(process.getBuiltinModule('node:util').format(...values)));
  // Without a handler, Node.js prints the error by itself.
  process.on('uncaughtExceptionMonitor', (error: unknown) => {
    if (error instanceof Error) Reflect.set(error, 'stack', mapStack(String(error.stack)));
  });
}

function mapStack(text: string): string {
  try {
    const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);
    return (require('./source-lines.cjs') as typeof SourceLines).mapStack(text);
  } catch {
    // An error here would hide the error that is being reported.
    return text;
  }
}
