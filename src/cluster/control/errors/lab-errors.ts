/** Errors of a lab before it runs. */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused } = exitCodes;

export const labErrors = {
  'bad-lab': defineError<'file' | 'line' | 'also'>({
    exit: usage,
    what: (facts) => `${facts.file}:${facts.line} is not valid.`,
    why: (facts) => detail(facts, 'replab cannot run this line of the lab.'),
    fix: '`replab help writing-labs` explains how a lab is written, and `replab help exercises` explains tasks. `replab lab new NAME` writes one that runs.',
  }),
  'no-such-lab': defineError<'lab' | 'meant' | 'isOwn' | 'dir'>({
    exit: notFound,
    what: (facts) => `There is no lab called ${facts.lab}.`,
    why: (facts) => {
      if (facts.detail) return detail(facts, '');
      if (facts.meant) return `Did you mean ${facts.meant}?`;
      if (facts.isOwn !== true) return `No lab of that name is in ${facts.dir}.`;
      return `No such lab comes with replab, and this folder has no file ${facts.lab}.md.`;
    },
    fix: (facts) =>
      /[./]/.test(facts.lab ?? '')
        ? 'Check the path. `replab lab list` lists the labs that come with replab.'
        : '`replab lab list` lists them.',
  }),
  'no-labs': defineError<'dir'>({
    exit: notFound,
    what: (facts) => `No labs can be read in ${facts.dir}.`,
    why: (facts) => detail(facts, 'There is no such folder.'),
    fix: 'Name the folder that contains the labs.',
  }),
  'lab-exists': defineError<'path'>({
    exit: refused,
    what: (facts) => `${facts.path} already exists.`,
    why: '`replab lab new` does not overwrite a file.',
    fix: 'Give the new one another name, or another folder with --dir.',
  }),
  'answers-exist': defineError<'path' | 'lab'>({
    exit: refused,
    what: (facts) => `${facts.path} already exists.`,
    why: (facts) =>
      `It does not contain your answers to this text of ${facts.lab}, so replab does not overwrite it.`,
    fix: 'Name another file with --out, or move this one away.',
  }),
};
