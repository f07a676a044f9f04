/**
 * Errors with files: replab's own, and those that it writes for the user.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 */
import packageJson from '../../../../package.json' with { type: 'json' };
import { c, defineError, detail, seeStatus } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { refused, internal } = exitCodes;

export const fileErrors = {
  'state-unwritable': defineError<'path'>(
    refused,
    (f) => `replab cannot write in ${f.path}.`,
    (f) => detail(f, 'replab keeps the state of clusters there.'),
    'Make it writable, or set XDG_STATE_HOME to a directory that is.',
  ),
  'state-corrupt': defineError(
    refused,
    (f) => `The state of ${f.cluster} cannot be read.`,
    (f) => detail(f, 'Its cluster.json is damaged.'),
    (f) => `Remove it with its data: \`replab down${c(f)}\`.`,
  ),
  'recording-unreadable': defineError<'path'>(
    refused,
    (f) => `The recording in ${f.path} cannot be read.`,
    (f) => detail(f, 'Its files are damaged.'),
    'Repeat the run to get a new recording.',
  ),
  'state-foreign': defineError<'path'>(
    refused,
    (f) => `${f.path ?? `The directory of ${f.cluster}`} does not belong to replab.`,
    (f) => detail(f, 'replab would keep the state of the cluster there.'),
    'Move it away, or choose another name for the cluster.',
  ),
  'disk-full': defineError<'path'>(
    refused,
    (f) => `There is no space left to write ${f.path}.`,
    (f) => detail(f, 'The disk is full.'),
    'Free some space, then repeat the command. Running clusters go on, and you can end them on a full disk.',
  ),
  'state-newer': defineError<'schema' | 'version' | 'starting' | 'path'>(
    refused,
    (f) => `The state of ${f.cluster} was written by a newer replab.`,
    (f) => detail(f, `It has the schema ${f.schema}.`),
    (f) =>
      `Use ${typeof f.version === 'string' && f.version !== packageJson.version ? `replab ${f.version}` : 'that version'}. This is replab ${packageJson.version}, and it has not changed the data.`,
  ),
  'state-older': defineError<'path' | 'starting'>(
    refused,
    (f) => `The data of ${f.cluster} were written by an earlier replab.`,
    (f) => detail(f, 'This one cannot read them.'),
    (f) =>
      // Only `up` migrates. A node meets older data if a clone was rebuilt while its cluster ran.
      f.starting !== true
        ? `Start the cluster again, which migrates its data: \`replab down --keep${c(f)}\`, then \`replab up${c(f)}\`.`
        : `Remove the cluster with its data: \`replab down${c(f)}\`. To keep the data, use that build: it was not a release, so there is no migration.`,
  ),
  'runs-older': defineError<'version'>(
    refused,
    (f) => `Another version of replab has started the cluster ${f.cluster}.`,
    (f) =>
      `The cluster runs replab ${f.version}, and this is ${packageJson.version}. This version can only take it down.`,
    (f) => `Start it again with its data: \`replab down --keep${c(f)}\`, then \`replab up${c(f)}\`.`,
  ),
  'not-written': defineError<'what'>(
    internal,
    (f) => `${f.what} could not be written.`,
    (f) => detail(f, 'The disk is full.'),
    'Free some space, or write to another disk. The command itself has taken effect: check before you repeat it.',
    false,
  ),
  'not-saved': defineError<'name'>(
    internal,
    (f) => `The result could not be saved as ${f.name}.`,
    (f) => detail(f, 'Its file could not be written.'),
    (f) => `The command itself has taken effect: check before you repeat it. ${seeStatus(f)}`,
    false,
  ),
  'directory-unsafe': defineError<'path' | 'fix'>(
    refused,
    (f) => `${f.path} cannot be trusted.`,
    (f) => detail(f, 'Others could put their own socket there.'),
    (f) => f.fix ?? 'Make it yours with mode 0700, or remove it.',
  ),
};
