/** Prints the bytecode of the script on standard input. V8 accepts it only in a process with the flags of this one. */
import { readFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

const source = readFileSync(0, 'utf8');
// Otherwise V8 compiles a function only when it is first called, and so does Node's own compile cache.
setFlagsFromString('--no-lazy');
const script = new Script(source);
setFlagsFromString('--lazy');
process.stdout.write(script.createCachedData());
