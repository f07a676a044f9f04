import { readLatin1 } from '../latin1.ts';

const maxScripts = 1000;
const startBytes = 300;

/**
 * Remembers the first characters of each Lua script by its hash, so that a report can show `EVALSHA 1a2b3c4d (add a job …)`
 * in place of a bare hash. All connections share it, because one may load a script that others run.
 */
export class ScriptNames {
  readonly #starts = new Map<string, string>();
  readonly #sha1: (script: Uint8Array) => string;

  /** Redis names a script by its SHA-1 in hex. */
  constructor(sha1: (script: Uint8Array) => string) {
    this.#sha1 = sha1;
  }

  /** Returns the hash of the script. */
  learn(script: Uint8Array): string {
    const hash = this.#sha1(script);
    if (this.#starts.has(hash)) return hash;
    if (this.#starts.size === maxScripts) this.#starts.delete(this.#starts.keys().next().value!);
    const start = readLatin1(script, 0, Math.min(script.length, startBytes));
    // A script often begins with a comment that says what it does.
    this.#starts.set(hash, start.replace(/^\s*--(?:\[\[)?/, ''));
    return hash;
  }

  findStart(hash: string): string | undefined {
    return this.#starts.get(hash);
  }
}
