/**
 * Errors about the database servers that the machine has, and about `engines install` and `engines remove`.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `detail(f, text)` is the thrown reason, or else `text`.
 */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

const { notFound, notInstalled, refused } = exitCodes;

type InstallFact = 'database' | 'version' | 'debian' | 'brew' | 'download' | 'onlyIn';

export function nameServer({ database, version }: DefinitionFacts<'database' | 'version'>): string {
  return version ? `${database} ${version}` : `${database}`;
}

/** `download` is the argument for `engines install`. For a specific version, it advises neither apt nor brew. */
export function adviseInstall(f: DefinitionFacts<InstallFact>): string {
  const ofSystem = [
    ...(f.debian ? [`\`apt-get install ${f.debian}\` on Debian and Ubuntu`] : []),
    `\`brew install ${f.brew}\` on macOS`,
    ...(f.debian || f.download ? [] : ['a build from its makers, with its programs on the PATH']),
  ];
  const ways = [
    ...(f.download ? [`\`replab engines install ${f.download}\``] : []),
    ...(f.version ? [] : ofSystem),
  ];
  const how =
    ways.length === 0 ? 'in another way, and put its programs on the PATH' : `with ${ways.join(', or ')}`;
  return f.onlyIn
    ? `Add the folder of ${nameServer(f)} to REPLAB_ENGINE_PATH, which is ${f.onlyIn}, or unset the variable. If the machine lacks it, install it ${how}.`
    : `Install ${nameServer(f)} ${how}.`;
}

export const installErrors = {
  'not-installed': defineError<InstallFact | 'program'>(
    notInstalled,
    (f) => `${nameServer(f)} ${f.onlyIn ? 'was not found' : 'is not installed'}.`,
    (f) =>
      [
        f.cluster
          ? `The kept data of cluster ${f.cluster} need this major version: no other installed server can read them.`
          : 'The command needs it.',
        f.onlyIn
          ? `REPLAB_ENGINE_PATH is set, so replab looks only in ${f.onlyIn}.`
          : 'replab has looked on the PATH, in the usual folders of servers, and in its cache.',
      ].join(' '),
    (f) =>
      `${adviseInstall(f)}${f.version && !f.cluster ? ` To use any installed version, remove @${f.version} from the engine.` : ''}`,
  ),
  'no-installer': defineError(
    notInstalled,
    'replab cannot download a server.',
    'It needs micromamba, mamba or conda for that, and none of them is on the PATH.',
    'Install micromamba, which is one file and needs no root: https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html',
  ),
  'no-package': defineError<InstallFact | 'program'>(
    notInstalled,
    (f) => `conda-forge has no ${nameServer(f)}${f.detail ? ' for this machine' : ''}.`,
    (f) => detail(f, 'replab downloads servers only from there.'),
    (f) =>
      `${adviseInstall(f)}${f.detail && f.version ? ' Or name another version, or none for the newest.' : ''}`,
  ),
  'install-failed': defineError<'database'>(
    refused,
    (f) => `replab could not install ${f.database}.`,
    (f) => detail(f, 'The installer has failed.'),
    'Check the network, the free space, and the mirror or proxy in your .condarc. Then repeat the command.',
  ),
  'cache-unusable': defineError<'path'>(
    refused,
    (f) => `replab cannot keep its cache in ${f.path}.`,
    (f) => detail(f, 'replab cannot write there, or other users can.'),
    'Set XDG_CACHE_HOME to a folder in which only you can write.',
  ),
  'not-downloaded': defineError<'download' | 'names'>(
    notFound,
    (f) => `There is no ${f.download} in replab's cache.`,
    (f) =>
      `replab removes only the servers that it has installed itself${f.names ? `: ${f.names}` : ', and there are none'}.`,
    'Check the name and the version. To remove a server of the system, use the tool that installed it.',
  ),
  'server-in-use': defineError<'download' | 'pid'>(
    refused,
    (f) => `replab does not remove ${f.download}.`,
    (f) =>
      f.cluster
        ? `Cluster ${f.cluster} uses it.`
        : `Process ${f.pid} runs it, perhaps for a cluster in another state directory.`,
    (f) =>
      f.cluster
        ? `Remove that cluster with its data first: \`replab down -c ${f.cluster}\`.`
        : 'End that cluster or process first.',
  ),
};
