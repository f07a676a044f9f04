import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { checkOutput, writeOutput } from '../../../cluster/user-files/replace.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { describeBytes } from '../../../lib/size.ts';
import { readBuilt } from '../../../cluster/os/entries.ts';
import { defineCommand } from '../../cli/command.ts';
import { optional, withCompletion } from '../../cli/params.ts';
import { files } from '../../cli/completes.ts';

const defaultFile = 'replab-playground.html';

export const playgroundCommand = defineCommand({
  name: 'playground',
  summary: 'write a web page in which you break a simulated cluster by clicks',
  notes: [
    'The page is one file. It runs the replicas of the built-in nodes in a simulator, needs no server, and loads nothing. `replab help in-a-browser` explains it.',
    'It replaces only an earlier playground, or an empty file.',
  ],
  args: {
    file: withCompletion(files, optional('FILE', `the HTML file to write; the default is ${defaultFile}`)),
  },
  options: {},
  examples: [
    { run: 'replab playground', does: `write ${defaultFile}, and print its address` },
    { run: 'replab playground lecture.html', does: 'write it under another name' },
  ],
  async run({ signal }, { args }) {
    const file = args.file ?? defaultFile;
    checkOutput('playground', file, 'playground');
    // A browser shows a file as a page only if its name says so.
    if (!/\.html?$/i.test(file))
      throw usageError('playground', `The name of a page ends in .html, and ${file} does not.`);
    const replaced = statSync(file, { throwIfNoEntry: false })?.isFile() === true;

    const html = await readBuilt('playground.html');
    await writeOutput('playground', file, 'playground', html, signal);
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
