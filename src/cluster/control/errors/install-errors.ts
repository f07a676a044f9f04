/** Errors about the database servers that the machine has, and about `engines install` and `engines remove`. */
import { defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { DefinitionFacts } from './facts.ts';

const { notFound, notInstalled, refused } = exitCodes;

type InstallFact = 'database' | 'version' | 'debian' | 'brew' | 'download' | 'onlyIn';

export function nameServer({ database, version }: DefinitionFacts<'database' | 'version'>): string {
  return version ? `${database} ${version}` : `${database}`;
}

/** `download` is the argument for `engines install`. For a specific version, it advises neither apt nor brew. */
export function adviseInstall(facts: DefinitionFacts<InstallFact>): string {
  const ofSystem = [
    ...(facts.debian ? [`\`apt-get install ${facts.debian}\` on Debian and Ubuntu`] : []),
    `\`brew install ${facts.brew}\` on macOS`,
    ...(facts.debian || facts.download ? [] : ['a build from its makers, with its programs on the PATH']),
  ];
  const ways = [
    ...(facts.download ? [`\`replab engines install ${facts.download}\``] : []),
    ...(facts.version ? [] : ofSystem),
  ];
  const how =
    ways.length === 0 ? 'in another way, and put its programs on the PATH' : `with ${ways.join(', or ')}`;
  return facts.onlyIn
    ? `Add the folder of ${nameServer(facts)} to REPLAB_ENGINE_PATH, which is ${facts.onlyIn}, or unset the variable. If the machine lacks it, install it ${how}.`
    : `Install ${nameServer(facts)} ${how}.`;
}

export const installErrors = {
  'not-installed': defineError<InstallFact | 'program'>({
    exit: notInstalled,
    what: (facts) => `${nameServer(facts)} ${facts.onlyIn ? 'was not found' : 'is not installed'}.`,
    why: (facts) =>
      [
        facts.cluster
          ? `The kept data of cluster ${facts.cluster} need this major version: no other installed server can read them.`
          : 'The command needs it.',
        facts.onlyIn
          ? `REPLAB_ENGINE_PATH is set, so replab looks only in ${facts.onlyIn}.`
          : 'replab has looked on the PATH, in the usual folders of servers, and in its cache.',
      ].join(' '),
    fix: (facts) =>
      `${adviseInstall(facts)}${facts.version && !facts.cluster ? ` To use any installed version, remove @${facts.version} from the engine.` : ''}`,
  }),
  'no-installer': defineError({
    exit: notInstalled,
    what: 'replab cannot download a server.',
    why: 'It needs micromamba, mamba or conda for that, and none of them is on the PATH.',
    fix: 'Install micromamba, which is one file and needs no root: https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html',
  }),
  'no-package': defineError<InstallFact | 'program'>({
    exit: notInstalled,
    what: (facts) => `conda-forge has no ${nameServer(facts)}${facts.detail ? ' for this machine' : ''}.`,
    why: (facts) => detail(facts, 'replab downloads servers only from there.'),
    fix: (facts) =>
      `${adviseInstall(facts)}${facts.detail && facts.version ? ' Or name another version, or none for the newest.' : ''}`,
  }),
  'install-failed': defineError<'database'>({
    exit: refused,
    what: (facts) => `replab could not install ${facts.database}.`,
    why: (facts) => detail(facts, 'The installer has failed.'),
    fix: 'Check the network, the free space, and the mirror or proxy in your .condarc. Then repeat the command.',
  }),
  'cache-unusable': defineError<'path'>({
    exit: refused,
    what: (facts) => `replab cannot keep its cache in ${facts.path}.`,
    why: (facts) => detail(facts, 'replab cannot write there, or other users can.'),
    fix: 'Set XDG_CACHE_HOME to a folder in which only you can write.',
  }),
  'not-downloaded': defineError<'download' | 'names'>({
    exit: notFound,
    what: (facts) => `There is no ${facts.download} in replab's cache.`,
    why: (facts) =>
      `replab removes only the servers that it has installed itself${facts.names ? `: ${facts.names}` : ', and there are none'}.`,
    fix: 'Check the name and the version. To remove a server of the system, use the tool that installed it.',
  }),
  'server-in-use': defineError<'download' | 'pid'>({
    exit: refused,
    what: (facts) => `replab does not remove ${facts.download}.`,
    why: (facts) =>
      facts.cluster
        ? `Cluster ${facts.cluster} uses it.`
        : `Process ${facts.pid} runs it, perhaps for a cluster in another state directory.`,
    fix: (facts) =>
      facts.cluster
        ? `Remove that cluster with its data first: \`replab down -c ${facts.cluster}\`.`
        : 'End that cluster or process first.',
  }),
};
