import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { AcceptedFile } from '../../../src/app/testing/accepted/accepted-file.ts';
import { parseYaml, type ParsedYaml } from '../../../src/cluster/user-files/parse-yaml.ts';
import { inputLimits, maxYamlTokens } from '../../../src/lib/input-limits.ts';
import { tempDir } from '../../support/until.ts';

const parse = (text: string): ParsedYaml =>
  parseYaml(text, {
    schema: 'core',
    limit: inputLimits.lab,
    firstLine: 2,
    refuse: (line, { message }) => new Error(`${line}: ${message}`),
  });

test.for([
  ['a repeated key', 'a:\n  - {b: 1,\n     "b": 2}', '4: Map keys must be unique'],
  ['a second document', 'a: 1\n---\nb: 1', '3: The file has a second document'],
  ['the first of many errors', ']\n'.repeat(1000), '2: Unexpected'],
  ['too many tokens', ']'.repeat(maxYamlTokens + 1), `${maxYamlTokens} YAML tokens`],
  ['too many escapes', `"${'\\q'.repeat(maxYamlTokens + 1)}"`, `${maxYamlTokens} YAML tokens`],
  ['long directives', `${'%TAG !a! b\n'.repeat(30)}---\n`, '27: %TAG directives have at most'],
  ['one level too many', `a:\n ${'['.repeat(32)}${']'.repeat(32)}`, '3: A lab has at most 32 levels'],
  ['levels that overflow the stack', `${'- '.repeat(20_000)}a\nb: 1`, '2: A lab has at most 32 levels'],
  ['too many lines in a value', `a: |\n b${'\n'.repeat(maxYamlTokens)} c`, `${maxYamlTokens} YAML tokens`],
] as const)('refuses %s', ([, text, message]) => {
  expect(() => parse(text)).toThrow(message);
});

test('reads the deepest text that the limit allows', () => {
  expect(JSON.stringify(parse(`${'['.repeat(32)}${']'.repeat(32)}`).document)).toHaveLength(64);
});

test.for([
  ['a NUL', 'a\0b'],
  ['too many bytes', 'a'.repeat(inputLimits.accepted.bytes)],
] as const)('accepted results with %s, which the next run would refuse, are not written', ([, statement]) => {
  const path = join(tempDir(), 'a.yaml');
  const file = new AcceptedFile('run', path, 'stale-reads', { results: ['stale'], traps: [] });
  file.add({ statement, result: 'stale', command: '', reason: '' });
  expect(() => file.write()).toThrow('The new content of');
  expect(existsSync(path)).toBe(false);
});
