/** dist/cli.cjs: loads the command line with the bytecode that earlier runs of the same command have left. */
import { openBytecodeCache } from './bytecode-cache.ts';
import { createLoader } from './loader.ts';

// The build fills these in: the name of the file with the chunks, the first chunk, and the names of the commands.
declare const CHUNKS: string;
declare const CLI: number;
declare const COMMANDS: readonly string[];

// The directory of Node's compile cache is specific to the user and to the Node.js, and users know its settings.
const { enableCompileCache, getCompileCacheDir } = process.getBuiltinModule('node:module');
enableCompileCache();
const dir = getCompileCacheDir();

// A wrong guess, as for `-c put get x`, costs only time.
const command = process.argv.find((word) => COMMANDS.includes(word)) ?? 'other';
const cache = dir === undefined ? null : openBytecodeCache(dir, `${CHUNKS}.${command}`);
if (cache !== null) process.once('exit', cache.save);
// A command that waits for nothing must not look like a success. Node.js ends an ES module with this code then.
process.once('beforeExit', () => (process.exitCode ??= 13));
createLoader(cache?.compile)(CLI);
