/**
 * Errors of a lab before it runs.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `detail(f, text)` is the thrown reason, or else `text`.
 */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused } = exitCodes;

export const labErrors = {
  'bad-lab': defineError<'file' | 'line' | 'also'>(
    usage,
    (f) => `${f.file}:${f.line} is not valid.`,
    (f) => detail(f, 'replab cannot run this line of the lab.'),
    '`replab help writing-labs` explains how a lab is written, and `replab help exercises` explains tasks. `replab lab new NAME` writes one that runs.',
  ),
  'no-such-lab': defineError<'lab' | 'meant' | 'isOwn' | 'dir'>(
    notFound,
    (f) => `There is no lab called ${f.lab}.`,
    (f) => {
      if (f.detail) return detail(f, '');
      if (f.meant) return `Did you mean ${f.meant}?`;
      if (f.isOwn !== true) return `No lab of that name is in ${f.dir}.`;
      return `No such lab comes with replab, and this folder has no file ${f.lab}.md.`;
    },
    (f) =>
      /[./]/.test(f.lab ?? '')
        ? 'Check the path. `replab lab list` lists the labs that come with replab.'
        : '`replab lab list` lists them.',
  ),
  'no-labs': defineError<'dir'>(
    notFound,
    (f) => `No labs can be read in ${f.dir}.`,
    (f) => detail(f, 'There is no such folder.'),
    'Name the folder that contains the labs.',
  ),
  'lab-exists': defineError<'path'>(
    refused,
    (f) => `${f.path} already exists.`,
    '`replab lab new` does not overwrite a file.',
    'Give the new one another name, or another folder with --dir.',
  ),
  'answers-exist': defineError<'path' | 'lab'>(
    refused,
    (f) => `${f.path} already exists.`,
    (f) => `It does not contain your answers to this text of ${f.lab}, so replab does not overwrite it.`,
    'Name another file with --out, or move this one away.',
  ),
};
