/** Prints the bytecode of a JSON list of chunks on standard input. V8 accepts it only under the flags of this process. */
import { json } from 'node:stream/consumers';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { joinBytecodes } from './bytecode.ts';

const chunks = (await json(process.stdin)) as readonly string[];
// Otherwise V8 compiles a function only when it is first called, and so does Node's own compile cache.
setFlagsFromString('--no-lazy');
const scripts = chunks.map((chunk) => new Script(chunk));
setFlagsFromString('--lazy');
process.stdout.write(joinBytecodes(scripts.map((script) => script.createCachedData())));
