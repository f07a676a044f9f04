/**
 * The build imports this module wherever the source imports `node:sqlite`. The first releases of Node.js 24 call SQLite
 * experimental when they load it, which would put a warning into the output of every command and the log of every node.
 * A new import from `node:sqlite` needs its name in the last line.
 */
const { emitWarning } = process;

function loadQuietly() {
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}

export const { DatabaseSync, constants } = loadQuietly();
