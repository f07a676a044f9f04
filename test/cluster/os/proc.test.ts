import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readProcWords } from '../../../src/cluster/os/proc.ts';
import { isLinux } from '../../support/missing.ts';

test.runIf(isLinux())('the environment of a process in `exec` is read once it is there', () => {
  const expected = readProcWords(process.pid, 'environ');
  const { readFileSync } = fs;
  let emptyReads = 5;
  const spy = vi
    .spyOn(fs, 'readFileSync')
    .mockImplementation((path, options) =>
      /(environ|cmdline)$/.test(String(path)) && (emptyReads -= 1) >= 0 ? '' : readFileSync(path, options),
    );
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  expect(readProcWords(process.pid, 'environ')).toEqual(expected);
  expect(emptyReads).toBeLessThan(0);
});
