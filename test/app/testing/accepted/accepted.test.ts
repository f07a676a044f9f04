import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createSecretHider } from '../../../../src/lib/command-secrets.ts';
import { openAccepted } from '../../../../src/app/testing/accepted/accepted.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';

const words = { results: ['twice'], traps: ['hang'] };
const twice = (statement: string, ...places: string[]) => ({
  statement,
  trap: 'hang',
  result: 'twice',
  places,
});

function open(text: string | null, command = ['app'], dir = tempDir()) {
  if (text !== null) writeFileSync(join(dir, 'replab.accepted.yaml'), text);
  return openAccepted(
    fakeContext({ optionsFile: join(dir, 'replab.yaml') }),
    { command, hideSecrets: createSecretHider(command) },
    'sweep',
    { accept: true, accepted: null },
    words,
  );
}

test('a new file has each result once, and no password', async () => {
  const [dir, command] = [tempDir(), ['app', 'amqp://me:secret@h']];
  const first = await open(null, command, dir);
  first.save([], []);
  expect(existsSync(first.path)).toBe(false);
  const odd = twice('* #: a://b:secret@h', 'k:*', '1');
  first.save([odd, odd], []);
  expect(readFileSync(first.path, 'utf8')).not.toContain('secret');
  const second = await open(null, command, dir);
  expect([first.find(odd), second.find(odd)]).toMatchObject([{ reason: '' }, { reason: '' }]);
  expect(second.listGone([], () => false, true)).toHaveLength(1);
});

test.for([
  ["app 'a://h;password=…&b}'", ['app', 'a://h;password={a&b}'], true],
  ["node '…-probe.js'", ['node', 'replab-probe.js'], true],
  ["app 'a://h;password=…&b}' --fast", ['app', 'a://h;password={a&b}'], false],
  ["node '…-probe.js'", ['node', 'other.js'], false],
] as const)('the stored command %s is %j: %s', async ([stored, command, isSame]) => {
  const entry = { statement: 'a', trap: 'hang', result: 'twice', command: stored };
  const accepted = await open(`version: 1\nsweep:\n  - ${JSON.stringify(entry)}\n`, [...command]);
  expect(accepted.listGone([], () => true, true)).toHaveLength(isSame ? 1 : 0);
});

test('an entry with a secret still matches, and a save removes the secrets of all sections', async () => {
  const own = { ...twice('SET Tulip41', 'Tulip41'), command: "sh -c 'API_TOKEN=Tulip41 app | cat'" };
  const other = { scenario: 'kill', engine: 'redis', result: 'hang', command: 'probe --password test' };
  const text = JSON.stringify({ version: 1, sweep: [own], drill: [other] });
  const accepted = await open(text, ['sh', '-c', 'API_TOKEN=Tulip41 app | cat']);
  expect(accepted.find(twice('SET Tulip41', 'Tulip41'))).toBeDefined();
  expect(accepted.listGone([], () => false, true)).toHaveLength(1);
  accepted.save([], []);
  expect(readFileSync(accepted.path, 'utf8')).not.toMatch(/Tulip41|test/);
  expect(readFileSync(accepted.path, 'utf8')).toContain('API_TOKEN=… app | cat');
});

const kept = `  # about b
  - statement: b  *
    trap: hang
    result: twice
    places: [t] # why
    reason: known
  - {statement: c, trap: hang, result: twice, command: other}
`;
const rest = 'stale-reads:\n  - {statement: r, result: stale}\n';

test("a change keeps reasons, comments and other commands' entries", async () => {
  const text = `\uFEFFversion: 1\nsweep:\n${kept}  - {statement: d, trap: hang, result: twice, command: app}\n${rest}`;
  const file = await open(text.replaceAll('\n', '\r\n'));
  const asked = [twice('b *', 't'), twice('b *', 'u'), twice('b 1'), twice('c')];
  expect(asked.map((one) => file.find(one)?.reason)).toEqual(['known', undefined, undefined, '']);
  const listGone = (wasTried: boolean, isWhole: boolean) => file.listGone([], () => wasTried, isWhole);
  expect([listGone(false, false), listGone(true, false)]).toMatchObject([
    [],
    [{ reason: 'known' }, { statement: 'd' }],
  ]);
  file.save([twice('b *', 'u'), twice('a')], listGone(false, true));
  const added = "  - statement: a\n    trap: hang\n    result: twice\n    command: app\n    reason: ''\n";
  expect(readFileSync(file.path, 'utf8')).toBe(
    `version: 1\nsweep:\n${added}${kept.replace('[t]', '[t, u]')}${rest}`,
  );
});

test.each([
  ['new: 1\nversion: 2', 'line 2: The file has version 2'],
  ['engine: postgres', 'line 1: A file of accepted results begins with'],
  ['version: 1\nsweeps: []', 'line 2: There is no section "sweeps"'],
  ['version: 1\nsweep:\n- statement: a', 'line 3: This entry has no trap'],
  ['version: 1\nsweep:\n- statement: a\n  result: ok\n  trap: hang', 'line 4: There is no result "ok"'],
])('%j is refused', async (text, message) => {
  await expect(open(text)).rejects.toThrow(message);
});
