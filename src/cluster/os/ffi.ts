import type * as Ffi from 'node:ffi';

/**
 * Undefined if Node.js was built or started without it. The module warns that it is experimental while it loads. The load is
 * synchronous, so no other warning is lost.
 */
export function loadFfi(): typeof Ffi | undefined {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule('node:ffi');
  } finally {
    process.emitWarning = emitWarning;
  }
}
