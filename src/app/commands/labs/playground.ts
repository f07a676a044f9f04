import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { readUserFile } from '../../../cluster/user-files/read.ts';
import { replaceUserFile, requireWritable } from '../../../cluster/user-files/replace.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { describeBytes } from '../../../lib/size.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { readBuilt } from '../../page/standalone.ts';
import { defineCommand } from '../command.ts';
import { optional, withCompletion } from '../params.ts';
import { files } from '../shared/completes.ts';

const defaultFile = 'replab-playground.html';

export const playgroundCommand = defineCommand({
  name: 'playground',
  summary: 'write a web page in which you break a simulated cluster by clicks',
  notes: [
    'The page is one file. It runs the replicas of the built-in nodes in a simulator, needs no server, and loads nothing. `replab help in-a-browser` explains it.',
    'If FILE exists, the command replaces it. Without FILE, it replaces only an earlier playground.',
  ],
  args: {
    file: withCompletion(
      files,
      optional('FILE', `the HTML file to write or replace; the default is ${defaultFile}`),
    ),
  },
  options: {},
  examples: [
    { run: 'replab playground', does: `write ${defaultFile}, and print its address` },
    { run: 'replab playground lecture.html', does: 'write it under another name' },
  ],
  async run(_, { args }) {
    const file = args.file ?? defaultFile;
    requireWritable('playground', file);
    // A slip such as `replab playground notes.md` must not replace another kind of file.
    if (!/\.html?$/i.test(file))
      throw usageError('playground', `The name of a page ends in .html, and ${file} does not.`);
    const replaced = existsSync(file);
    if (replaced && args.file === null && !isPlayground(file))
      throw usageError(
        'playground',
        `${file} exists, and is no playground. Name another file, or replace it: \`replab playground ${file}\`.`,
      );

    const html = await readBuilt('playground.html');
    replaceUserFile('playground', file, html);
    const bytes = Buffer.byteLength(html);
    const url = pathToFileURL(file).href;
    return {
      kind: 'document',
      json: { schema: 'replab.playground/1', file: resolve(file), url, bytes, replaced },
      text: () =>
        `${escapeControls(`${replaced ? 'replaced' : 'wrote'} ${file} (${describeBytes(bytes)})`)}: open it in a browser\n${url}`,
    };
  },
});

function isPlayground(file: string): boolean {
  const html = tryOr(() => readUserFile(file, inputLimits.document), '');
  return html.includes('<title>replab playground</title>');
}
