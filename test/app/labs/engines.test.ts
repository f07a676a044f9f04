import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { plain } from '../../../src/lib/style.ts';
import { findLabOn, listLabEngines, openLab, wordFor } from '../../../src/app/labs/catalogue.ts';
import { junitOf } from '../../../src/app/labs/output/junit.ts';
import { blocksOf, type Lab } from '../../../src/app/labs/lab.ts';
import { readLab } from '../../../src/app/labs/parse/read-lab.ts';
import type { LabResult } from '../../../src/app/labs/run/run-lab.ts';
import { compareRuns } from '../../../src/app/labs/output/side-by-side.ts';
import { tapOf } from '../../../src/app/labs/output/tap.ts';
import { root } from '../../support/root.ts';
import { tempDir } from '../../support/until.ts';

const source = [
  '---\ntitle: A lab\nminutes: 1\nengines: [replab, postgres]\nmeasures:\n  lost: gone.count\n---',
  '```replab weak\nup --nodes 2\nup -c cache --engine etcd\n```',
  '```replab fix engine=replab\nheal\n```',
  '```replab fix engine=postgres\nsql CHECKPOINT\n```',
  '```replab\nwait caught-up\n```',
  '## Explain\n\n<!-- if gone.count > 0 -->\n{{ gone.count }} are lost.',
].join('\n\n');

function linesOf(lab: Lab): readonly string[] {
  return blocksOf(lab).flatMap(({ commands }) => commands.map(({ words }) => words.join(' ')));
}

describe('a lab for several engines', () => {
  test('has only the blocks of its engine, and each `up` without an engine gets it', () => {
    const [cache, wait] = ['up -c cache --engine etcd', 'wait caught-up'];
    expect(linesOf(readLab('a', 'a.md', source))).toEqual(['up --nodes 2', cache, 'heal', wait]);
    expect(linesOf(readLab('a', 'a.md', source, 'postgres'))).toEqual([
      'up --nodes 2 --engine postgres',
      cache,
      'sql CHECKPOINT',
      wait,
    ]);
  });

  test.for([
    ['engine=postgres', 'engine=etcd', 18, 'has only replab, postgres'],
    ['lost: gone.count', 'lost: gone.(', 6, 'is no expression'],
    ['lost: gone.count', 'lost:', 6, 'an indented line for each value'],
    ['gone.count > 0', 'gone.count >', 28, 'is no expression'],
    ['## Explain', '## More', 28, 'under "Explain"'],
  ] as const)('with %s as %s is a mistake', ([right, wrong, line, detail]) => {
    expect(() => readLab('a', 'a.md', source.replace(right, wrong))).toThrow(
      expect.objectContaining({
        facts: expect.objectContaining({ line, detail: expect.stringContaining(detail) }),
      }),
    );
  });

  test('has a version in engines/, which replaces it only for the engines that it lists', () => {
    const dir = tempDir();
    mkdirSync(join(dir, 'engines'));
    writeFileSync(join(dir, 'a.md'), source);
    writeFileSync(join(dir, 'engines', 'a.md'), source.replaceAll('postgres', 'mariadb'));
    const lab = openLab(dir, 'a');
    expect(listLabEngines(lab)).toEqual(['replab', 'postgres', 'mariadb']);
    expect(wordFor(findLabOn(lab, 'postgres')!)).toBe(`${join(dir, 'a.md')} --engine postgres`);
    expect(wordFor(findLabOn(lab, 'replab')!)).toBe(`${join(dir, 'engines', 'a.md')} --engine replab`);
    expect(findLabOn(lab, 'etcd')).toBeNull();
  });

  test('keeps its main file for `--engine replab` if its version is only for a comparison', () => {
    const lab = openLab(join(root, 'labs'), 'quorums');
    const files = [false, true].map((isCompared) => findLabOn(lab, 'replab', isCompared)!.file);
    expect(files).toEqual([lab.file, expect.stringMatching(/labs.engines.quorums.md$/)]);
  });
});

function resultOn(
  engine: string,
  values: Readonly<Record<string, unknown>>,
  more: Partial<LabResult> = {},
): LabResult {
  const measures = Object.entries(values).map(([name, value]) => ({ name, value }));
  const lab = { name: 'a', file: 'a.md', engine, front: { title: 'A lab' } };
  const rest = { seed: 1, steps: [], ms: 1, explained: [], findings: [], dir: null, again: '' };
  return { lab, verdict: 'passed', measures, ...rest, ...more };
}

describe('reports of several engines', () => {
  test('the table has ranges for repeated runs, and no values for a run that failed', () => {
    const results = [
      resultOn('postgres', { lost: 3, told: 'ok' }, { findings: ['It is **gone**.'] }),
      resultOn('etcd', {}, { verdict: 'failed' }),
      resultOn('replab', { lost: 12, told: null }),
      resultOn('replab', { lost: 2, told: 'ok' }, { findings: ['It is **gone**.'] }),
    ];
    expect(compareRuns(results, ['replab', 'postgres', 'etcd'], 80, plain)[0]!.split('\n')).toEqual([
      '',
      'a       replab   postgres  etcd',
      'lost    2 to 12  3         -',
      'told    ? or ok  ok        -',
      'result  passed   passed    FAILED',
      '',
      'replab, postgres',
      '  It is gone.',
    ]);
  });

  test('TAP and JUnit name the engine, and have the measures', () => {
    const result = resultOn('postgres', { 'lost <ok>': 3 });
    expect(tapOf(result, 1)).toMatch(/^ok 1 - a on postgres$[^]*^ {4}"lost <ok>": 3$/m);
    expect(junitOf([result])).toMatch(/name="a on postgres"[^]*name="measure: lost &lt;ok&gt;" value="3"/);
  });
});
