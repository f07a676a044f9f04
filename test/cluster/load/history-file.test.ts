import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { ReplabError } from '../../../src/cluster/control/errors/errors.ts';
import { HistoryMistake } from '../../../src/verify/history/mistake.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';
import { HistoryFile } from '../../../src/cluster/load/history-file.ts';
import { installed } from '../../support/installed.ts';
import { tempDir, until } from '../../support/until.ts';

const header = {
  nodes: ['n1', 'n2'],
  initial: null,
  model: 'register',
  claims: ['linearizable'],
  appended: true,
};

function clock() {
  let now = 0;
  return () => (now += 1);
}

describe('a history that is written as it happens', () => {
  test('reads back as the very operations that were told', () => {
    const path = join(tempDir(), 'l1.ndjson');
    const file = new HistoryFile(path, header, clock());
    const write = file.begin({ process: 0, session: 'u1', f: 'write', key: 'x', value: 'v1' });
    const read = file.begin({ process: 1, session: '1', f: 'read', key: 'x', value: null });
    const lost = file.begin({ process: 2, session: 'u2', f: 'write', key: 'x', value: 'v2' });
    const operations = [
      write.ended('ok', 'n1', 'v1', '1@n1/3'),
      read.ended('ok', 'n2', null),
      lost.ended('info', null, null),
    ];
    const last = file.begin({ process: 3, session: '3', f: 'read', key: 'x', value: null, final: true });
    operations.push(last.ended('fail', 'n2', null));
    const logs = [
      { node: 'n1', shard: 0, log: { starts: ['1@n1/1'], last: '1@n1/3' } },
      { node: 'n2', shard: 0, log: null },
    ];
    file.endWith(logs);
    file.close();
    const history = readHistory(readFileSync(path, 'utf8'));
    expect(history).toEqual({ header, operations, keyed: false, logs });
  });

  test('however its writer ends, what is there is a history', async () => {
    const path = join(tempDir(), 'l1.ndjson');
    const file = new HistoryFile(path, header, clock());
    file.begin({ process: 0, session: '0', f: 'write', key: 'x', value: 'v1' }).ended('ok', 'n1', 'v1');
    file.begin({ process: 0, session: '0', f: 'write', key: 'x', value: 'v2' }).ended('ok', 'n1', 'v2');
    // It is written by itself.
    const whole = await until('all lines', () => {
      const text = readFileSync(path, 'utf8');
      return text.split('\n').length === 6 && text;
    });
    for (let length = whole.indexOf('\n') + 1; length <= whole.length; length += 1) {
      const { operations, torn } = readHistory(whole.slice(0, length));
      expect(operations.length).toBeLessThanOrEqual(2);
      expect(torn ?? false).toBe(whole[length - 1] !== '\n' && whole[length] !== '\n');
    }
    file.close();
  });

  test('a torn line is a mistake in any other', () => {
    const text = '{"schema":"replab.history/1"}\n{"type":"invoke","process":0,"f":"rea';
    expect(() => readHistory(text)).toThrow(HistoryMistake);
  });

  test.runIf(installed(['prlimit'], 'apt install util-linux'))(
    'fails if its last lines fit only in part',
    async () => {
      const script = `
      import { HistoryFile } from '${new URL('../../../src/cluster/load/history-file.ts', import.meta.url).href}';
      const file = new HistoryFile('l1.ndjson', {}, () => 0);
      file.begin({ process: 0, session: '0', f: 'write', key: 'x', value: 'v'.repeat(2000) });
      file.close();`;
      // At this size the kernel cuts a write short without an error, as it does on a disk that fills up.
      const args = ['--fsize=1000', process.execPath, '--input-type=module', '--eval', script];
      const ended = await execa('prlimit', args, { cwd: tempDir(), reject: false });
      expect(ended).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('EFBIG') });
    },
  );

  test('is not written over another', () => {
    const path = join(tempDir(), 'l1.ndjson');
    writeFileSync(path, '');
    expect(() => new HistoryFile(path, header, clock())).toThrow(ReplabError);
  });
});
