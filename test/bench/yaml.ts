import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inputLimits, maxYamlTokens } from '../../src/lib/input-limits.ts';
import type { Bench } from './cluster.ts';
import { gnuTime, measureProcess, type Figure } from './measure.ts';
import { present } from './peers.ts';

const readers = {
  accepted: { file: 'a.yaml', line: 'sweep --accepted a.yaml --init missing -- true' },
  options: { file: 'replab.yaml', line: 'run -- ./missing' },
  lab: { file: 'a.md', line: 'lab show a.md' },
  project: { file: 'compose.yaml', line: 'init' },
} as const;

/** `item` is repeated `count` times, or up to the size limit, with its number in place of `@`. */
type Shape = readonly [name: string, head: string, item: string, tail: string, count: number, says: RegExp];

const entry =
  "  - statement: insert into t@ values (*)\n    trap: lose-reply\n    result: written twice\n    places: [visits]\n    command: npm test\n    reason: ''\n";
const front = '---\ntitle: a\nminutes: 1\n';
const task = '## Task: a\n\n```replab\nup\n```\n\n```replab goal\nexpect true\n```\n\n```yaml limits\n';
const wholeTask = `${task}commands: 1\n\`\`\`\n\n`;
const fitting = (tokens: number): number => (maxYamlTokens - 100) / tokens;

const shapes: Readonly<Record<keyof typeof readers, readonly Shape[]>> = {
  accepted: [
    ['10 × usual', 'version: 1\nsweep:\n', entry, '', 200, /missing/],
    ['most entries', 'version: 1\nsweep:\n', entry, '', fitting(44), /missing/],
    ['most keys', 'version: 1\n', 'k@: 1\n', '', fitting(5), /no section/],
    ['most pairs', 'version: 1\nx: [', ':,', ']', fitting(3), /no section/],
    ['one quoted text', 'version: 1\nx: "', 'aaaaaaaa', '"', Infinity, /no section/],
    ['most errors', 'version: 1\nx: ', ']', '', fitting(1), /not valid YAML/],
    ['too many tokens', 'version: 1\nx: [', 'a,', ']', Infinity, /YAML tokens/],
  ],
  options: [
    ['10 × usual', 'env:\n', '  NAME@: leader\n', '', 100, /missing/],
    ['most values', 'init: [', 'a,', ']', Infinity, /missing/],
  ],
  lab: [
    ['10 × usual', `${front}---\n`, wholeTask, '', 30, /solve/],
    ['most keys in the front matter', front, 'k@: 1\n', '---\n', fitting(5), /no field/],
    ['most aliases in a task', `${front}---\n${task}allow: [`, '&a@ put,*a@,', ']\n```', fitting(8), /solve/],
    ['most tasks', `${front}---\n`, wholeTask, '', Infinity, /solve/],
  ],
  project: [
    ['10 × usual', 'services:\n', '  s@:\n    image: redis:7\n    ports: [6379]\n', '', 200, /redis@7/],
    ['most pairs', 'services:\n  s:\n    image: redis:7\nx: [', ':,', ']', Infinity, /redis@7/],
  ],
};

/** The processor time and peak memory of a command that reads each YAML input. */
export async function yamlCost({ program, env }: Bench): Promise<readonly Figure[]> {
  if (present([gnuTime]).size === 0) return [];
  const figures: Figure[] = [];
  for (const input of Object.keys(readers) as (keyof typeof readers)[]) {
    for (const shape of shapes[input]) {
      const { file, line } = readers[input];
      const text = fill(shape, inputLimits[input].bytes);
      const dir = mkdtempSync(join(tmpdir(), 'rl-bench-'));
      writeFileSync(join(dir, file), text);
      const { cpuMs, mb, stdout, stderr } = await measureProcess(program, line.split(' '), env, dir);
      rmSync(dir, { recursive: true });
      const name = `${input}, ${shape[0]} (${Math.ceil(text.length / 1000)} kB)`;
      // A refusal for another reason would be fast too.
      if (!shape[5].test(stdout + stderr)) throw new Error(`${name}: ${stderr}`);
      figures.push(
        { name: `${name}: processor time`, values: [cpuMs], unit: 'ms' },
        { name: 'its peak memory', values: [mb], unit: 'MB' },
      );
    }
  }
  return figures;
}

function fill([, head, item, tail, count]: Shape, bytes: number): string {
  let text = head;
  for (let at = 0; at < count; at += 1) {
    const next = item.replaceAll('@', String(at));
    if (text.length + next.length + tail.length > bytes) break;
    text += next;
  }
  return text + tail;
}
