/** The entry of a precompiled process: it runs the script beside it, with its bytecode if there is some. */
import { readBytecode } from './bytecode.ts';

/** The name of the script. The build fills it in. */
declare const SCRIPT: string;

const { readFileSync } = process.getBuiltinModule('node:fs');
const { createRequire } = process.getBuiltinModule('node:module');
const { Script } = process.getBuiltinModule('node:vm');

const filename = `${import.meta.dirname}/${SCRIPT}`;
const cachedData = readBytecode(filename);
const script = new Script(readFileSync(filename, 'utf8'), {
  filename,
  ...(cachedData !== null && { cachedData }),
});
const run = script.runInThisContext() as (require: NodeJS.Require, entryUrl: string) => void;
run(createRequire(filename), import.meta.url);
