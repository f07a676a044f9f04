/**
 * Makes the stacks of the library's bugs name source lines. The processes of replab map a stack when they print it,
 * but here the user's program prints it.
 */
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { mapStack } from '../../../cluster/os/source-lines.ts';

/** A `ReplabError` is no crash, or already names its line. */
export function mapStackOf(error: unknown): void {
  if (error instanceof Error && !(error instanceof ReplabError) && typeof error.stack === 'string')
    Reflect.set(error, 'stack', mapStack(error.stack));
}

function rethrow(error: unknown): never {
  mapStackOf(error);
  throw error;
}

/** A `Proxy` would be shorter, but `await using` refuses one as the method that disposes. */
function wrap(method: (...args: unknown[]) => unknown): typeof method {
  function wrapped(this: unknown, ...args: unknown[]): unknown {
    try {
      const result = method.apply(this, args);
      return result instanceof Promise ? result.catch(rethrow) : result;
    } catch (error) {
      return rethrow(error);
    }
  }
  return Object.defineProperties(wrapped, { name: { value: method.name }, length: { value: method.length } });
}

/** Changes the methods of the object, so that they map the stacks of the errors that they throw. */
export function withSourceStacks<Methods extends object>(object: Methods): Methods {
  for (const name of Reflect.ownKeys(object)) {
    const method: unknown = Object.getOwnPropertyDescriptor(object, name)?.value;
    if (typeof method === 'function' && name !== 'constructor')
      Reflect.set(object, name, wrap(method as Parameters<typeof wrap>[0]));
  }
  return object;
}
