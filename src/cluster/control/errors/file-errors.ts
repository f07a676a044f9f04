/** Errors with files: replab's own, and those that it writes for the user. */
import packageJson from '../../../../package.json' with { type: 'json' };
import { clusterFlag, defineError, detail, seeStatus } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { refused, internal } = exitCodes;

export const fileErrors = {
  'state-unwritable': defineError<'path'>({
    exit: refused,
    what: (facts) => `replab cannot write in ${facts.path}.`,
    why: (facts) => detail(facts, 'replab keeps the state of clusters there.'),
    fix: 'Make it writable, or set XDG_STATE_HOME to a directory that is.',
  }),
  'state-corrupt': defineError({
    exit: refused,
    what: (facts) => `The state of ${facts.cluster} cannot be read.`,
    why: (facts) => detail(facts, 'Its cluster.json is damaged.'),
    fix: (facts) => `Remove it with its data: \`replab down${clusterFlag(facts)}\`.`,
  }),
  'recording-unreadable': defineError<'path'>({
    exit: refused,
    what: (facts) => `The recording in ${facts.path} cannot be read.`,
    why: (facts) => detail(facts, 'Its files are damaged.'),
    fix: 'Repeat the run to get a new recording.',
  }),
  'state-foreign': defineError<'path'>({
    exit: refused,
    what: (facts) => `${facts.path ?? `The directory of ${facts.cluster}`} does not belong to replab.`,
    why: (facts) => detail(facts, 'replab would keep the state of the cluster there.'),
    fix: 'Move it away, or choose another name for the cluster.',
  }),
  'disk-full': defineError<'path'>({
    exit: refused,
    what: (facts) => `There is no space left to write ${facts.path}.`,
    why: (facts) => detail(facts, 'The disk is full.'),
    fix: 'Free some space, then repeat the command. Running clusters go on, and you can end them on a full disk.',
  }),
  'state-newer': defineError<'schema' | 'version' | 'starting' | 'path'>({
    exit: refused,
    what: (facts) => `The state of ${facts.cluster} was written by a newer replab.`,
    why: (facts) => detail(facts, `It has the schema ${facts.schema}.`),
    fix: (facts) =>
      `Use ${typeof facts.version === 'string' && facts.version !== packageJson.version ? `replab ${facts.version}` : 'that version'}. This is replab ${packageJson.version}, and it has not changed the data.`,
  }),
  'state-older': defineError<'path' | 'starting'>({
    exit: refused,
    what: (facts) => `The data of ${facts.cluster} were written by an earlier replab.`,
    why: (facts) => detail(facts, 'This one cannot read them.'),
    fix: (facts) =>
      // Only `up` migrates. A node meets older data if a clone was rebuilt while its cluster ran.
      facts.starting !== true
        ? `Start the cluster again, which migrates its data: \`replab down --keep${clusterFlag(facts)}\`, then \`replab up${clusterFlag(facts)}\`.`
        : `Remove the cluster with its data: \`replab down${clusterFlag(facts)}\`. To keep the data, use that build: it was not a release, so there is no migration.`,
  }),
  'runs-older': defineError<'version'>({
    exit: refused,
    what: (facts) => `Another version of replab has started the cluster ${facts.cluster}.`,
    why: (facts) =>
      `The cluster runs replab ${facts.version}, and this is ${packageJson.version}. This version can only take it down.`,
    fix: (facts) =>
      `Start it again with its data: \`replab down --keep${clusterFlag(facts)}\`, then \`replab up${clusterFlag(facts)}\`.`,
  }),
  'not-written': defineError<'what'>({
    exit: internal,
    what: (facts) => `${facts.what} could not be written.`,
    why: (facts) => detail(facts, 'The disk is full.'),
    fix: 'Free some space, or write to another disk. The command itself has taken effect: check before you repeat it.',
    definite: false,
  }),
  'not-saved': defineError<'name'>({
    exit: internal,
    what: (facts) => `The result could not be saved as ${facts.name}.`,
    why: (facts) => detail(facts, 'Its file could not be written.'),
    fix: (facts) => `The command itself has taken effect: check before you repeat it. ${seeStatus(facts)}`,
    definite: false,
  }),
  'directory-unsafe': defineError<'path' | 'fix'>({
    exit: refused,
    what: (facts) => `${facts.path} cannot be trusted.`,
    why: (facts) => detail(facts, 'Others could put their own socket there.'),
    fix: (facts) => facts.fix ?? 'Make it yours with mode 0700, or remove it.',
  }),
};
