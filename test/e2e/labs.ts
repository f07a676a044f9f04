import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { longLimit } from '../support/limits.ts';
import { tempDir } from '../support/until.ts';
import type { Shell } from './replab.ts';

/** A lab whose fix is a heal; lines to put between. */
export function labOf({
  weak = '',
  after = `expect 'nodes[id="n2"].lag.entries = 0' --within ${longLimit}`,
  explain = '{{ w.at.text }}',
}) {
  return [
    '---\ntitle: A lab of a test\nminutes: 1\n---',
    '```replab\nup --nodes 2\nput x 1 --save w\nwait caught-up\n```',
    '## Predict\n\nIs it?\n\n- Yes. <!-- w.exit = 0 -->\n- No. <!-- w.exit = 8 -->',
    `## Weak\n\n\`\`\`replab weak\nisolate n2\n${weak}\n\`\`\``,
    `\`\`\`replab fix\nheal\n\`\`\`\n\`\`\`replab\n${after}\n\`\`\``,
    `## Explain\n\n${explain}`,
  ].join('\n\n');
}

export function folderOf(labs: Readonly<Record<string, string>>): string {
  const dir = tempDir();
  mkdirSync(dir, { recursive: true });
  for (const [name, text] of Object.entries(labs)) writeFileSync(join(dir, `${name}.md`), text);
  return dir;
}

export function labsDir({ env }: Shell): string {
  return join(env['XDG_STATE_HOME']!, 'replab', '.labs');
}

/** Runs of labs of which something is there. */
export function kept(own: Shell): readonly string[] {
  return readdirSync(labsDir(own)).toSorted();
}

export interface RunDocument {
  readonly verdict: string;
  readonly exit: number;
  readonly labs: readonly {
    readonly name: string;
    readonly file: string;
    readonly verdict: string;
    readonly engine: string | null;
    readonly measures: readonly { readonly name: string; readonly value: unknown }[];
    readonly findings: readonly string[];
    readonly dir: string | null;
    readonly explained: readonly string[];
    readonly steps: readonly {
      readonly kind: string;
      readonly line: number;
      readonly verdict: string;
      readonly exit: number | null;
      readonly document: object | null;
      readonly said: string;
      readonly busy?: string;
    }[];
  }[];
}

export async function runJson(own: Shell, ...words: readonly string[]): Promise<RunDocument> {
  const line = ['lab', 'run', ...words, '--json'];
  // It starts the process that it runs in once more for each command.
  const { stdout, exit } = await (words.includes('--as-processes') ? own.run(line) : own.say(line));
  const document = JSON.parse(stdout) as RunDocument;
  expect(document.exit).toBe(exit);
  return document;
}

export const bitten = 'put x 2\nexpect \'nodes[id="n2"].lag.entries = 1\'';
