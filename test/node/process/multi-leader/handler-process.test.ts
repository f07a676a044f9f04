import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HandlerProcess } from '../../../../src/node/process/multi-leader/handler-process.ts';
import { atEnd, tempDir, until } from '../../../support/until.ts';

const versions = ['a', 'b'].map((value, time) => ({ value, node: 'n1', region: 'eu', time }));

function openHandler(source: string | Buffer, name = 'handler.ts'): HandlerProcess {
  const path = join(tempDir(), name);
  writeFileSync(path, source);
  const handler = new HandlerProcess(path);
  atEnd(() => handler.close());
  return handler;
}

test('a handler in UTF-16 with the extension .TS works', () => {
  const source = Buffer.from('\uFEFFexport default (_: unknown, key: string) => `${key}é`;\r\n', 'utf16le');
  expect(openHandler(source, 'H.TS').resolve(versions, 'k')).toEqual({ value: 'ké' });
});

test.for([
  ['return key + versions[1].value + new Date(versions[1].time).getTime()', /^kb1$/],
  ['return typeof process + typeof require + typeof fetch', /^(undefined){3}$/],
  ['return globalThis.constructor.constructor("return typeof process")()', /^undefined$/],
  ['throw new RangeError("no")', /threw RangeError: no/],
  ['return String(Math.random())', /would differ between nodes/],
  ['return String(new Date())', /would differ between nodes/],
  ['return String(new (new Date(0).constructor)())', /would differ between nodes/],
  ['return Promise.reject(1)', /returned a promise/],
  ['return "v".repeat(2e6)', /more than 1 MiB/],
  ['const all = []; for (;;) all.push(Array(2e7).fill(1.5))', /needed more than/],
  ['(async () => { for (;;) await 0; })(); return ""', /needed more than/],
] as const)('a handler with `%s`', ([body, expected]) => {
  const { value, error } = openHandler(
    `export default (versions: any[], key: string) => { ${body} }`,
  ).resolve(versions, 'k');
  expect(value ?? error).toMatch(expected);
});

test.for(['import("x")', 'eval(\'import("x")\')', 'Promise.resolve(\'import("x")\').then(eval)'])(
  '`%s` gives the handler no object of its host',
  async (load) => {
    const handler = openHandler(
      `let found = ''; export default () => { ${load}.catch((error) => { found = typeof error; }); return found; };`,
    );
    const ask = () => handler.resolve(versions, 'k').value || undefined;
    expect(await until('the import to fail', ask)).toBe('string');
  },
);

test('after a handler has hung, other keys are postponed and not failed', async () => {
  const handler = openHandler('export default (_, key) => { while (key === "hang"); return key; }');
  expect(handler.resolve(versions, 'hang')).toEqual({ error: expect.stringContaining('needed more than') });
  expect(handler.resolve(versions, 'k').isPostponed).toBe(true);
  expect(await until('the handler to run again', () => handler.resolve(versions, 'k').value)).toBe('k');
});

test.for([
  ['import "node:fs"; export default () => ""', 'cannot import node:fs'],
  ['export const resolve = () => ""', 'export default'],
  ['throw new Error("at load")', 'at load'],
  ['export default (', 'SyntaxError'],
])('`%s` is no handler', ([source, reason]) => {
  expect(openHandler(source!).load()).toContain(reason);
});
