/**
 * dist/loader.js: the loader of all entries but the command line. Entries in one thread get the same modules.
 * The library runs inside test runners, where its chunks have to behave like ordinary ES modules.
 */
import * as childProcess from 'node:child_process';
import * as crypto from 'node:crypto';
import * as fs from 'node:fs';
import * as fsPromises from 'node:fs/promises';
import * as net from 'node:net';
import * as os from 'node:os';
import * as timers from 'node:timers/promises';
import { runInThisContext, Script } from 'node:vm';
import { createLoader, type Compile } from './loader.ts';

/** Fake timers and mocks replace functions of these modules. An import keeps the real ones. */
const imported = {
  'node:child_process': childProcess,
  'node:crypto': crypto,
  'node:fs': fs,
  'node:fs/promises': fsPromises,
  'node:net': net,
  'node:os': os,
  'node:timers/promises': timers,
};

/** Jest gives a test its own `Error`, `Array` and `process.env`. A script would get those of the main context. */
const isInSandbox = runInThisContext('Object') !== Object;

const compile: Compile = (source, options) => {
  if (!isInSandbox) return new Script(source, options);
  const { filename = '', lineOffset = 0 } = options;
  const placed = `${'\n'.repeat(lineOffset)}${source}\n//# sourceURL=${encodeURI(filename)}`;
  // oxlint-disable-next-line no-eval -- node:vm cannot name the context that this module runs in.
  return { runInThisContext: (): unknown => globalThis.eval(placed) };
};

export const load = createLoader(compile, imported);
