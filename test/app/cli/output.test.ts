import { describe, expect, test } from 'vitest';
import {
  loadStyle,
  printDocument,
  printError,
  printStream,
  wantsColour,
  type Output,
} from '../../../src/app/cli/output.ts';
import type { DocumentResult } from '../../../src/app/cli/command.ts';
import { plain } from '../../../src/lib/style.ts';
import { ReplabError } from '../../../src/cluster/control/errors/errors.ts';
import { createChoiceRng } from '../../../src/lib/choice-rng.ts';
import { advise } from '../../../src/lib/advice.ts';

function captured(over: Partial<Output> = {}) {
  const seen = { out: '', err: '' };
  const output: Output = {
    json: false,
    quiet: false,
    style: plain,
    rng: null,
    out: (text) => void (seen.out += text),
    err: (text) => void (seen.err += text),
    ...over,
  };
  return { output, seen };
}

const result: DocumentResult = {
  kind: 'document',
  json: { schema: 'replab.get/1' },
  text: () => '1',
  note: () => 'n2 at 1@n1/3',
  next: [advise('status', null), advise('down', null)],
};

const error = new ReplabError('no-leader', { cluster: 't1' });

describe('a document', () => {
  test('results on standard output, the rest on standard error', () => {
    const { output, seen } = captured();
    printDocument(result, output);
    expect(seen).toEqual({ out: '1\n', err: 'n2 at 1@n1/3\nnext:\n  replab status\n  replab down\n' });
  });

  test('--quiet: the result alone', () => {
    const { output, seen } = captured({ quiet: true });
    printDocument(result, output);
    expect(seen).toEqual({ out: '1\n', err: '' });
  });

  test('--json: one document, and nothing else', () => {
    const { output, seen } = captured({ json: true });
    printDocument(result, output);
    expect(seen).toEqual({ out: '{"schema":"replab.get/1"}\n', err: '' });
  });

  test('no text is no line', () => {
    const { output, seen } = captured();
    printDocument({ kind: 'document', json: { schema: 's/1' }, text: () => '' }, output);
    expect(seen).toEqual({ out: '', err: '' });
  });
});

describe('what chance decided', () => {
  const chance = createChoiceRng(7);
  const [node] = chance.draw('@random', ['n1', 'n2', 'n3']);

  test('is said, with the seed that does it again', () => {
    const { output, seen } = captured({ rng: chance });
    printDocument({ ...result, next: [] }, output);
    expect(seen.err).toBe(`@random is ${node} (--seed 7)\nn2 at 1@n1/3\n`);
  });

  test('is in the document, and beside an error', () => {
    const { output, seen } = captured({ rng: chance, json: true });
    printDocument(result, output);
    printError(error, output);
    const [document, failed] = seen.out.trim().split('\n');
    const drawn = { seed: 7, drawn: [{ by: '@random', chose: node }] };
    expect(JSON.parse(document!)).toEqual({ schema: 'replab.get/1', chance: drawn });
    expect(JSON.parse(failed!)).toMatchObject({ schema: 'replab.error/1', chance: drawn });
  });

  test('is nothing when nothing was drawn', () => {
    const { output, seen } = captured({ rng: createChoiceRng(7) });
    printDocument({ ...result, next: [] }, output);
    expect(seen.err).toBe('n2 at 1@n1/3\n');
  });
});

describe('an error', () => {
  test('says what, why and the command that fixes it', () => {
    const { output, seen } = captured();
    printError(error, output);
    expect(seen.out).toBe('');
    expect(seen.err).toBe(
      [
        'replab: There is no leader.',
        '  why: None of the nodes that answer is a leader, and no node takes over by itself.',
        '  fix: See `replab status -c t1`.',
        '',
      ].join('\n'),
    );
  });

  test('on a terminal no line is broken within a command', () => {
    const { output, seen } = captured({ errorColumns: () => 48 });
    const remedy = advise('resume', 't1', ['n1']);
    printError(new ReplabError('no-leader', { cluster: 't1', because: 'n1 is paused', remedy }), output);
    expect(seen.err).toContain('  why: n1 is paused.\n  fix: Resume it: `replab resume -c t1 n1`.\n');
    printError(new ReplabError('no-leader', { cluster: 't1', candidate: 'n2' }), output);
    expect(seen.err).toContain('\n  fix: Make n2 the leader:\n       `replab promote -c t1 n2`.\n');
  });

  test('names the log when there is one', () => {
    const { output, seen } = captured();
    printError(new ReplabError('supervisor-failed', { cluster: 't1', log: 'logs/supervisor.log' }), output);
    expect(seen.err).toContain('\n  log: logs/supervisor.log\n');
  });

  test('--json: one document on standard output, with what is certain', () => {
    const { output, seen } = captured({ json: true });
    printError(new ReplabError('not-replicated', { cluster: 't1', at: '1@n1/7', copies: 1 }), output);
    expect(seen.err).toBe('');
    expect(JSON.parse(seen.out)).toMatchObject({
      schema: 'replab.error/1',
      error: { code: 'not-replicated', definite: false, facts: { at: '1@n1/7', copies: 1 } },
    });
  });
});

describe('a stream', () => {
  const items = async function* (...lines: readonly string[]) {
    for (const line of lines) yield await Promise.resolve({ json: { line }, text: () => line });
  };

  test('lines, or a JSON document a line', async () => {
    const text = captured();
    await printStream({ kind: 'stream', items: items('a', 'b') }, text.output, false);
    expect(text.seen.out).toBe('a\nb\n');
    const json = captured({ json: true });
    await printStream({ kind: 'stream', items: items('a', 'b') }, json.output, false);
    expect(json.seen.out).toBe('{"line":"a"}\n{"line":"b"}\n');
  });

  test('an empty one says so to people alone', async () => {
    const text = captured();
    await printStream({ kind: 'stream', items: items(), empty: 'Nothing.' }, text.output, false);
    expect(text.seen).toEqual({ out: '', err: 'Nothing.\n' });
    const json = captured({ json: true });
    await printStream({ kind: 'stream', items: items(), empty: 'Nothing.' }, json.output, false);
    expect(json.seen).toEqual({ out: '', err: '' });
  });
});

describe('colour', () => {
  test.for([
    [true, {}, true],
    [false, {}, false],
    [true, { NO_COLOR: '1' }, false],
    [true, { NO_COLOR: '' }, true],
    [true, { TERM: 'dumb' }, false],
    [false, { FORCE_COLOR: '1' }, true],
    [true, { FORCE_COLOR: '0' }, false],
    [false, { FORCE_COLOR: '1', NO_COLOR: '1' }, false],
  ] as const)('terminal %s, %j: %s', ([isTTY, env, expected]) => {
    expect(wantsColour({ isTTY }, env)).toBe(expected);
  });

  test('paints', async () => {
    expect((await loadStyle(true)).bad('no')).toBe('\u001B[31mno\u001B[39m');
    expect((await loadStyle(false)).bad('no')).toBe('no');
  });
});
