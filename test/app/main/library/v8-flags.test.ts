import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

// The flags hold for a whole process, also if a worker thread sets them, and the library runs commands in the user's process.
test("no code that the library can load changes V8's flags", () => {
  const dist = join(import.meta.dirname, '../../../../dist');
  const scripts = readdirSync(dist).filter((name) => /\.c?js$/.test(name));
  expect(scripts).toContain('library.js');
  expect(scripts.filter((name) => readFileSync(join(dist, name)).includes('setFlagsFromString'))).toEqual([]);
});
