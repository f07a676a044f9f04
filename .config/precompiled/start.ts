/** The entry of a precompiled process: it runs the script beside it, with its bytecode if there is some. */
import { bytecodePath } from './bytecode-path.ts';

/** The name of the script. The build fills it in. */
declare const SCRIPT: string;

// An `import` would also load the parts of these modules that Node.js otherwise loads on first use.
const { existsSync, readFileSync } = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { Script } = process.getBuiltinModule('node:vm');

const filename = `${import.meta.dirname}/${SCRIPT}`;
const bytecode = bytecodePath(filename);
const script = new Script(readFileSync(filename, 'utf8'), {
  filename,
  ...(existsSync(bytecode) && { cachedData: readFileSync(bytecode) }),
});
const run = script.runInThisContext() as (require: NodeJS.Require, entryUrl: string) => void;
run(createRequire(filename), import.meta.url);
