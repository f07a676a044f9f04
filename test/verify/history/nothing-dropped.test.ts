import { expect, test } from 'vitest';
import { checkText } from '../../../src/app/commands/checks/check-text.ts';
import { plain } from '../../../src/lib/style.ts';
import { checkHistory, type CheckReport } from '../../../src/verify/checkers/check-report.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';
import { HistoryMistake } from '../../../src/verify/history/mistake.ts';

function check(text: string, claims: readonly string[] | null = ['linearizable']): CheckReport {
  const how = { file: 'h', kind: null, initial: undefined, budgetMs: 5000, exported: false };
  return checkHistory(
    readHistory(text),
    { ...how, claims },
    () => 0,
    () => {},
  ).report;
}

/** Valid but for its last read, which `reader` makes. */
function stale(reader: string | number = 1, more: object = {}) {
  const operations = [
    { process: 0, f: 'write', value: 7 },
    { process: 0, f: 'write', value: 8 },
    { process: 0, f: 'read', value: 8 },
    { process: reader, f: 'read', value: 7 },
  ];
  return operations.flatMap((one) => ['invoke', 'ok'].map((type) => ({ type, ...one, ...more })));
}

type Events = ReturnType<typeof stale>;
const json = JSON.stringify;
const ndjson = (events: Events): string => events.map((one) => json(one)).join('\n');
const log = (events: Events): string =>
  events
    .map(({ process, type, f, value }) => `INFO jepsen.util - ${process}\t:${type}\t:${f}\t${value}`)
    .join('\n');
const formats = Object.entries({
  ndjson,
  log,
  'log with spaces': (events: Events) => log(events).replaceAll('\t', '  '),
  json: (events: Events) => json(events).replaceAll('},', '},\n'),
  edn: (events: Events) =>
    events
      .map(
        ({ process, type, f, value }) =>
          `{:process ${json(process)} :type :${type} :f :${f} :value ${value}}`,
      )
      .join('\n'),
});

test.for(formats)('%s: a process with a name is a client', ([, write]) => {
  for (const name of ['alice', '1', 'client-0', 'nemesis', 'log']) {
    expect(check(write(stale(name)))).toMatchObject({
      verdict: 'violated',
      operations: { ok: 4 },
      skipped: [],
    });
  }
});

test('a nemesis may add a node, and the error for a fault of another process says how to mark it', () => {
  const withFault = (process: string, f: string) =>
    ndjson([...stale(), { type: 'invoke', process, f, value: 4 }]);
  expect(check(withFault('nemesis', 'add')).skipped).toEqual([{ kind: 'fault', count: 1, line: 9 }]);
  expect(() => check(withFault('chaos', 'kill'))).toThrow('"nemesis" in its name');
});

test.for(formats)('%s: comments and lines about faults are counted', ([, write]) => {
  const fault = { type: 'info', process: 'nemesis', f: 'start', value: 1 };
  for (const mark of ['#', '//', ';', '--']) {
    const report = check(`${mark} exported 2018-06-11\n\n${write([fault, ...stale(), fault])}`);
    expect(report.verdict).toBe('violated');
    expect(report.skipped).toEqual([
      { kind: 'comment', count: 1, line: 1 },
      { kind: 'fault', count: 2, line: 3 },
    ]);
    expect(checkText(report, plain)).toContain('1 comment (line 1), 2 lines about faults (from line 3)');
  }
});

test.for(formats)('%s: a repeated field is counted', ([name, write]) => {
  const twice = name.endsWith('json') ? String.raw`{"a":":\"","\u0061":[{"a":2}]}` : '{:a 1 :a [{:a 2}]}';
  const withValue = (value: string) => check(write(stale()).replaceAll('8', value));
  expect(withValue(twice).skipped).toEqual([{ kind: 'repeat', count: 4, line: 3 }]);
  expect(checkText(withValue(twice), plain)).toContain('a repeated field in 4 places (from line 3)');
  expect(withValue(twice.replace('a', 'b')).skipped).toEqual([]);
});

test('other messages in a log are counted', () => {
  expect(check(`Setting up n1\n${log(stale())}\n{:type :ok, :f :read}\n`).skipped).toEqual([
    { kind: 'text', count: 2, line: 1 },
  ]);
});

test('sessions and nodes may be numbers', () => {
  const { claims } = check(ndjson(stale(1, { session: 5, node: 2 })), [
    'monotonic-reads',
    'consistent-prefix',
  ]);
  expect(claims.map(({ verdict }) => verdict)).toEqual(['violated', 'violated']);
});

test('integers that differ only in their last digit stay different', () => {
  expect(check(ndjson(stale()).replaceAll(/[78]/g, '1234567890123456789$&')).verdict).toBe('violated');
});

test('a torn last line leaves a claim open if it could violate it', () => {
  const whole = `{"schema":"replab.history/1","appended":true}\n${ndjson(stale())}`;
  expect(check(whole)).toMatchObject({ verdict: 'violated', torn: false });
  expect(check(whole.slice(0, -3))).toMatchObject({ verdict: 'unknown', torn: true });
  expect(check(whole.slice(0, whole.lastIndexOf('\n') - 3))).toMatchObject({ verdict: 'valid', torn: true });
});

test.for([
  ['an unknown f of a named process', '{"type":"invoke","process":"al","f":"pop"}', 'f is pop'],
  ['its completion alone', '{"type":"info","process":"al","f":"write"}', 'without having invoked'],
  ['a line of a log without its value', log(stale()).slice(0, -2), 'part of an operation'],
  ['a line of a log with half a type', log(stale()).slice(0, -9), 'part of an operation'],
  ['an unknown type in a log', log(stale()).replace(':ok', ':done'), 'part of an operation'],
  ['two values in a log', `${log(stale())} 8`, 'something follows the value'],
  ['two values in a map', '{:type :invoke :process 0 :f :write :value 1 :value 2}', ':value twice'],
  ['two values in a step', '{:type :invoke :process 0 :f :txn :value [[:w :x 1 2]]}', 'stands in a txn'],
  ['a final that is a text', ndjson(stale(1, { final: 'yes' })), 'expected true or false'],
  ['an unknown claim', '{"schema":"replab.history/1","claims":["fresh"]}', 'claims has fresh'],
  ['an unknown model', '{"schema":"replab.history/1","model":"queue"}', 'model is queue'],
  ['a title', `Run of 2018-06-11\n${ndjson(stale())}`, 'the file begins with "Run of 2018-06-11"'],
  ['deep vectors', '['.repeat(1e5), 'levels of nesting'],
  ['deep tags', `[${'#a '.repeat(1e5)}`, 'levels of nesting'],
  ['deep discards', '#_'.repeat(1e5), 'levels of nesting'],
  ['maps within keys', `${'{'.repeat(60)}:a${' 1}'.repeat(60)}`, 'A key has at most'],
  ['a deep line', `{"value":${'['.repeat(1e5)}${']'.repeat(1e5)}}`, 'levels of nesting'],
  ['a deep array', `[{"value":${'['.repeat(1e5)}`, 'levels of nesting'],
  ['a deep log', `0\t:invoke\t:write\t${'['.repeat(1e5)}`, 'levels of nesting'],
] as const)('refused: %s', ([, text, says]) => {
  expect(() => check(text, null)).toThrow(HistoryMistake);
  expect(() => check(text, null)).toThrow(says);
});
