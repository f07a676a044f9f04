import { appendFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { followWrites } from '../../../src/cluster/load/wait-for-writes.ts';
import { enterTempDir } from '../../support/until.ts';

const path = 'l1.ndjson';
const header = '{"beganMs":1000}\n';
const plan = { asPrefix: 'c' };

function line(type: string, client: number, atMs: number, f = 'write'): string {
  return `${JSON.stringify({ type, process: client, session: `c${client + 1}`, f, time: atMs * 1e6 })}\n`;
}

test('each region needs the acknowledgement of a write that began after the wait', () => {
  enterTempDir();
  const listWaiting = followWrites(path, { ...plan, regions: ['eu', 'us'] }, 1100);
  const after = (...lines: readonly string[]) => {
    appendFileSync(path, lines.join(''));
    return listWaiting();
  };
  expect(listWaiting()).toEqual(['eu', 'us']);
  expect(after(header)).toEqual(['eu', 'us']);
  expect(after(line('invoke', 0, 99), line('ok', 0, 101))).toEqual(['eu', 'us']);
  expect(after(line('invoke', 0, 102), line('fail', 0, 103))).toEqual(['eu', 'us']);
  expect(after(line('invoke', 0, 104, 'read'), line('ok', 0, 105, 'read'))).toEqual(['eu', 'us']);
  expect(after(line('invoke', 3, 106), line('ok', 3, 107))).toEqual(['eu']);
  expect(after(line('invoke', 2, 108), line('ok', 2, 109).slice(0, 9))).toEqual(['eu']);
  expect(after(line('ok', 2, 109).slice(9))).toEqual([]);
});

test('a write counts even if its lines are there at the first look', () => {
  enterTempDir();
  appendFileSync(path, header + line('invoke', 0, 101) + line('ok', 0, 102));
  expect(followWrites(path, plan, 1100)()).toEqual([]);
});
