/** Errors between a command, a cluster and its supervisor, in which no node is involved. */
import {
  because,
  clusterFlag,
  defineError,
  detail,
  endCause,
  adviseEffectCheck,
  notValidFault,
  remedy,
  seeStatus,
  suggestTimeout,
  whetherDone,
  whyLate,
  type AbortFact,
  replaceCluster,
} from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';
import type { CauseFact, RequestFact, DefinitionFacts } from './facts.ts';
import { didYouMean } from '../../../lib/closest-word.ts';

const { usage, notFound, timeout, refused, unknown, internal } = exitCodes;

type SettingFact = 'name' | 'value' | 'names' | 'mode' | 'engine' | 'nodes' | 'regions';

/** Advises a new cluster that has the requested region. Empty if no region can have this name. */
function offerRegions(facts: DefinitionFacts<'region' | 'mode'>): string {
  const { region, mode } = facts;
  if (!region || !/^[a-z]{2,30}$/.test(region) || ['all', 'none', 'client'].includes(region)) return '';
  const regions = [...new Set([region, 'eu', 'us', 'ap'])].slice(0, 3).join(',');
  const advice = replaceCluster(facts, 'a cluster with regions', { mode: mode ?? false, regions });
  return ` Or r${advice.slice(1)} Add the other options that you gave to it before.`;
}

export const clusterErrors = {
  // The command line.
  usage: defineError<'message' | 'usage' | 'command' | 'isMalformed'>({
    exit: usage,
    what: (facts) => facts.message ?? 'The command line cannot be run.',
    why: (facts) => `The usage is \`replab ${facts.usage ?? 'COMMAND [arguments] [options]'}\`.`,
    fix: (facts) => (facts.command ? `See \`replab ${facts.command} --help\`.` : 'See `replab --help`.'),
  }),
  'over-limit': defineError<'source' | 'isNested'>({
    exit: usage,
    what: (facts) => `${facts.source} is ${facts.isNested === true ? 'nested too deeply' : 'too large'}.`,
    why: (facts) => detail(facts, 'Each input has a limit.'),
    fix: 'Check that this is the right input, or divide it. `replab help limits` lists all limits.',
  }),
  'attach-failed': defineError<'isTaken' | 'advice'>({
    exit: refused,
    what: 'The cluster was not attached.',
    why: (facts) => detail(facts, 'A server does not answer, or refuses the login.'),
    fix: (facts) =>
      facts.isTaken === true
        ? 'Choose another name with `-c NAME`.'
        : (facts.advice ??
          'Check the URL, and that the server accepts this login from this machine. `replab help attaching` lists the rights that the user needs.'),
  }),
  'bad-setting': defineError<SettingFact | 'onlyIn' | 'meant' | 'advice'>({
    exit: usage,
    what: (facts) => {
      if (facts.detail) return `${JSON.stringify(facts.value)} is not a valid value for ${facts.name}.`;
      if (facts.advice) return `\`set\` cannot change the ${facts.name} of a cluster.`;
      if (facts.onlyIn)
        return `The setting ${facts.name} belongs to ${facts.onlyIn}, and ${facts.cluster} does not have it.`;
      return `There is no setting ${facts.name}.${didYouMean(facts.meant ?? null)}`;
    },
    why: (facts) =>
      facts.advice
        ? 'It is an option of `up`, and no setting.'
        : detail(
            facts,
            facts.names === ''
              ? 'In the mode of this cluster, no setting can change while it runs.'
              : `These settings can change on a running cluster: ${facts.names}.`,
          ),
    fix: (facts) => facts.advice ?? 'See `replab help set`.',
  }),
  'setting-fixed': defineError<SettingFact | 'keepsData' | 'needed'>({
    exit: refused,
    what: (facts) => `${facts.name} cannot change on a running cluster.`,
    why: 'Nodes read this setting only when they start.',
    fix: (facts) =>
      facts.keepsData === true
        ? `Start the cluster again with its data: \`replab down --keep${clusterFlag(facts)}\`, then \`replab up${clusterFlag(facts)} --${facts.name} ${facts.value}\`.`
        : `Create the cluster again with this setting, which removes its data: \`replab down${clusterFlag(facts)}\`, then \`replab up${clusterFlag(facts)}${facts.engine ? ` --engine ${facts.engine}` : ''} --mode ${facts.mode} ${facts.regions ? `--regions ${facts.regions}` : `--nodes ${facts.nodes}`}${facts.needed ? ` ${facts.needed}` : ''} --${facts.name} ${facts.value}\`. Add the other options that you gave to it before.`,
  }),
  'settings-conflict': defineError<'fitting' | 'alternative'>({
    exit: refused,
    what: 'These settings do not fit together.',
    why: (facts) => detail(facts, 'One of them needs another value of a second one.'),
    fix: (facts) => {
      if (facts.fitting)
        return `Change them in one step: \`replab set${clusterFlag(facts)} ${facts.fitting}\`.`;
      if (facts.alternative)
        return `Use a value that fits: \`replab set${clusterFlag(facts)} ${facts.alternative}\`.`;
      return `Choose another value. \`replab set${clusterFlag(facts)}\` lists the settings in force.`;
    },
  }),
  'bad-fault': defineError<'text' | 'fault'>({
    exit: usage,
    what: notValidFault,
    why: (facts) => detail(facts, 'It names something that does not exist.'),
    fix: (facts) => `See \`replab help ${facts.fault?.[0] ?? facts.text}\`.`,
  }),
  'bad-regions': defineError<'option' | 'text'>({
    exit: usage,
    what: (facts) => `--${facts.option} ${facts.text} is not valid.`,
    why: (facts) => detail(facts, 'It does not have the expected form.'),
    fix: 'See `replab help up`.',
  }),
  'bad-history': defineError<'file' | 'line'>({
    exit: usage,
    what: (facts) => `${facts.file}:${facts.line} is not valid.`,
    why: (facts) => detail(facts, 'It does not have the form of an operation.'),
    fix: 'See `replab help check` for the formats of a history.',
  }),
  'several-clusters': defineError<'names' | 'first'>({
    exit: usage,
    what: 'There are several clusters.',
    why: (facts) => `The command does not name one of them: ${facts.names}.`,
    fix: (facts) => `Name one, such as \`-c ${facts.first}\`, or set REPLAB_CLUSTER.`,
  }),

  // Finding things.
  'no-cluster': defineError<'lab' | 'isForRecording'>({
    exit: notFound,
    what: (facts) => (facts.lab ? 'Only the cluster of a lab is up.' : 'No cluster is up.'),
    why: (facts) => {
      if (facts.lab) return 'A command uses it only when you name it.';
      if (facts.isForRecording !== true) return 'This command needs one.';
      return 'This command reads the recording of a cluster, and `down` deletes that. `down --keep` keeps it.';
    },
    fix: (facts) => {
      if (facts.lab) return `Name it: \`-c ${facts.lab}\`. Or start a cluster of your own: \`replab up\`.`;
      return facts.isForRecording === true ? 'Record a new run: `replab up`.' : 'Start one: `replab up`.';
    },
  }),
  'no-such-cluster': defineError<'names' | 'meant' | 'ending'>({
    exit: notFound,
    what: (facts) => `There is no cluster called ${facts.cluster}.`,
    why: (facts) => (facts.names ? `The clusters are: ${facts.names}.` : 'There are no clusters.'),
    fix: (facts) =>
      facts.meant
        ? `Did you mean \`-c ${facts.meant}\`? \`replab ls\` lists all clusters.`
        : `\`replab ls\` lists all clusters${facts.ending === true ? '.' : `; \`replab up${clusterFlag(facts)}\` starts this one.`}`,
  }),
  'cluster-kept': defineError({
    exit: notFound,
    what: (facts) => `Cluster ${facts.cluster} is down; its data are kept.`,
    why: '`replab down --keep` has kept them.',
    fix: (facts) =>
      `Start it again: \`replab up${clusterFlag(facts)}\`. Or remove its data: \`replab down${clusterFlag(facts)}\`.`,
  }),
  'supervisor-gone': defineError<'reaped'>({
    exit: notFound,
    what: (facts) => `The supervisor of ${facts.cluster} does not run any more.`,
    why: (facts) =>
      `It was killed, or the machine restarted. If it crashed, logs/supervisor.log in the cluster's directory has the stack. Remaining processes of the cluster that replab ended now: ${facts.reaped ?? 0}.`,
    fix: (facts) =>
      `Start the cluster again with its data: \`replab up${clusterFlag(facts)}\`. Or remove it: \`replab down${clusterFlag(facts)}\`.`,
  }),
  'state-lost': defineError<'path'>({
    exit: notFound,
    what: (facts) => `The directory of ${facts.cluster} is gone.`,
    why: (facts) =>
      `${facts.path} was removed, renamed or replaced while the cluster was up, so its supervisor ends the cluster and writes nothing there.`,
    fix: (facts) =>
      `Start the cluster again: \`replab up${clusterFlag(facts)}\`. If you renamed the directory, give it its old name first.`,
  }),
  'no-such-node': defineError<'nodes'>({
    exit: notFound,
    what: (facts) => `There is no node called ${facts.node}.`,
    why: (facts) => `The cluster has ${facts.nodes}.`,
    fix: 'Name one of them.',
  }),
  'no-such-region': defineError<'region' | 'regions' | 'mode'>({
    exit: notFound,
    what: (facts) => `There is no region called ${facts.region}.`,
    why: (facts) => (facts.regions ? `The cluster has ${facts.regions}.` : 'The cluster has no regions.'),
    fix: (facts) => (facts.regions ? 'Name one of them.' : `Leave out \`--region\`.${offerRegions(facts)}`),
  }),
  'selector-empty': defineError<CauseFact | 'selector' | 'roles'>({
    exit: notFound,
    what: (facts) => `${facts.selector} matches no node now.`,
    why: (facts) => because(facts, `The nodes are: ${facts.roles}.`),
    fix: (facts) => endCause(facts, 'Name a node, or wait until one matches.'),
  }),
  'no-such-fault': defineError<'id' | 'ids'>({
    exit: notFound,
    what: (facts) => `There is no fault ${facts.id}.`,
    why: (facts) => (facts.ids ? `These faults are in force: ${facts.ids}.` : 'No fault is in force.'),
    fix: (facts) =>
      facts.ids
        ? `\`replab faults${clusterFlag(facts)}\` shows them; \`replab heal${clusterFlag(facts)}\` ends them all.`
        : `There is nothing to heal. A node that is down or paused is no fault: \`replab status${clusterFlag(facts)}\` shows such nodes.`,
  }),

  // Clusters and their supervisor.
  'cluster-exists': defineError<'mode' | 'database'>({
    exit: refused,
    what: (facts) => `Cluster ${facts.cluster} is already up.`,
    why: (facts) =>
      `${facts.mode ? `It ${facts.database ? `runs ${facts.database} in` : 'has'} the mode ${facts.mode}. ` : ''}A name belongs to one cluster at a time.`,
    fix: (facts) =>
      `Use it, or end it first: \`replab down${clusterFlag(facts)}\`. Or start a second one: add \`-c ${facts.cluster}-2\`. Each command must then name its cluster.`,
  }),
  'init-changed': defineError<'isRecorded'>({
    exit: refused,
    what: (facts) => `The kept data of cluster ${facts.cluster} may not be those of --init.`,
    why: (facts) =>
      facts.isRecorded
        ? 'The files of --init have changed since the cluster loaded them.'
        : 'The cluster has no record that it has loaded these files completely.',
    fix: (facts) =>
      `To load the files, first remove the data: \`replab down -c ${facts.cluster}\`. To keep the data as they are, start without --init, and without the key init in replab.yaml.`,
  }),
  'kept-differs': defineError<'field' | 'kept' | 'asked' | 'origin'>({
    exit: refused,
    what: (facts) => `The kept data of cluster ${facts.cluster} do not fit these options.`,
    why: (facts) =>
      `The cluster ${facts.detail ? 'last ran' : 'was created'} with ${facts.field} ${facts.kept}, not ${facts.asked}${facts.origin ? ` (${facts.origin})` : ''}.${facts.detail ? ` ${facts.detail}.` : ''}`,
    fix: (facts) =>
      `Start it as it was: \`replab up${clusterFlag(facts)}${facts.origin ? ' --file none' : ''}\`. Or remove its data first: \`replab down${clusterFlag(facts)}\`.`,
  }),
  'port-taken': defineError<'port' | 'origin'>({
    exit: refused,
    what: (facts) =>
      `Cluster ${facts.cluster} cannot listen on port ${facts.port}${facts.origin ? ` (${facts.origin})` : ''}.`,
    why: (facts) => `The port ${facts.detail}.`,
    fix: 'Choose another one with --port. With --port 0, replab takes any free port.',
  }),
  stopping: defineError({
    exit: refused,
    what: (facts) => `Cluster ${facts.cluster} is going down.`,
    why: '`replab down` is ending it.',
    fix: 'Wait until it is down.',
  }),
  bypassed: defineError<'engine'>({
    exit: refused,
    what: (facts) => `The servers of cluster ${facts.cluster} do not talk only through the links of replab.`,
    why: (facts) =>
      `${detail(facts, 'A server has a direct connection to another one.')} Faults would not reach that traffic.`,
    fix: (facts) =>
      `replab has ended the servers that it just started. \`replab engines ${facts.engine}\` shows the installed versions; choose another one with \`--engine ${facts.engine}@VERSION\`.`,
  }),
  'not-ready': defineError<'failedNode' | 'freeKiB' | 'path'>({
    exit: refused,
    what: (facts) => `Cluster ${facts.cluster} did not become ready.`,
    why: (facts) => detail(facts, 'Some nodes did not answer or did not catch up in time.'),
    fix: (facts) =>
      typeof facts.freeKiB === 'number'
        ? `Free some space in ${facts.path}, which has ${facts.freeKiB} KiB left, and start the cluster again: \`replab up${clusterFlag(facts)}\`.`
        : `replab has ended all of its processes. Try again: \`replab up${clusterFlag(facts)}\`.`,
  }),
  'reset-incomplete': defineError({
    exit: unknown,
    what: (facts) => `Cluster ${facts.cluster} was reset, but not all of its nodes are up.`,
    why: (facts) => detail(facts, 'A node did not start again with its new disk.'),
    fix: (facts) =>
      `The old data are gone. Reset the cluster again: \`replab reset${clusterFlag(facts)}\`. ${seeStatus(facts)}`,
  }),
  'supervisor-failed': defineError({
    exit: internal,
    what: (facts) => `The supervisor of ${facts.cluster} did not start.`,
    why: (facts) => detail(facts, 'It ended before it was ready.'),
    fix: 'Report this bug to the maintainer. Send this error, the log, and your version of replab.',
  }),
  'node-failed': defineError({
    exit: internal,
    what: (facts) => `Node ${facts.node} did not start.`,
    why: (facts) => detail(facts, 'Its process ended before it was ready.'),
    fix: (facts) => `See \`replab logs${clusterFlag(facts)} ${facts.node}\`.`,
  }),
  'server-failed': defineError<'starting'>({
    exit: refused,
    what: (facts) => `Node ${facts.node} did not start.`,
    why: (facts) => detail(facts, 'Its server ended before it was ready.'),
    fix: (facts) =>
      facts.starting === true
        ? `See \`replab logs${clusterFlag(facts)} ${facts.node}\`.`
        : `See \`replab logs${clusterFlag(facts)} ${facts.node}\`. If its data are the cause, and other nodes have them too, give it an empty disk: \`replab kill${clusterFlag(facts)} ${facts.node} --wipe\`, then \`replab start${clusterFlag(facts)} ${facts.node}\`.`,
  }),
  'store-unusable': defineError<CauseFact | 'starting' | 'path'>({
    exit: refused,
    what: (facts) => `Node ${facts.node} cannot use its data files.`,
    why: (facts) => because(facts, detail(facts, 'Its files are damaged, or cannot be written.')),
    fix: (facts) =>
      remedy(facts) !== null
        ? `End the fault: ${remedy(facts)}, then \`replab start${clusterFlag(facts)} ${facts.node}\`.`
        : facts.starting === true
          ? `Repair the files, then start the cluster again: \`replab up${clusterFlag(facts)}\`. Or remove the cluster with all its data: \`replab down${clusterFlag(facts)}\`.`
          : `Repair the files, then start the node again. Or give this one an empty disk, which it fills from the other nodes: \`replab kill${clusterFlag(facts)} ${facts.node} --wipe\`, then \`replab start${clusterFlag(facts)} ${facts.node}\`.`,
  }),
  unresponsive: defineError<'isHasty' | 'pid'>({
    exit: timeout,
    what: (facts) =>
      facts.isHasty === true
        ? `The time was up before the supervisor of ${facts.cluster} could answer.`
        : `The supervisor of ${facts.cluster} does not answer.`,
    why: (facts) =>
      facts.isHasty === true
        ? 'Even a healthy one may need longer.'
        : `Its process${facts.pid ? ` (pid ${facts.pid})` : ''} is alive, but busy or stopped.`,
    fix: (facts) =>
      facts.isHasty === true
        ? 'Give it more time: `--timeout 10s`.'
        : `Try again. If it still does not answer, end the cluster by force and keep its data: \`replab down${clusterFlag(facts)} --keep\`.`,
    definite: false,
  }),
  'wrong-token': defineError({
    exit: refused,
    what: 'The supervisor refused the request.',
    why: 'The request does not contain the token of this cluster.',
    fix: 'Run the command as the user who started the cluster.',
  }),
  'bad-message': defineError({
    exit: refused,
    what: 'The supervisor could not read the request.',
    why: (facts) => detail(facts, 'It is not a line of JSON in the expected form.'),
    fix: 'Use the same version of replab as the one that started the cluster.',
  }),
  leftovers: defineError<'pids'>({
    exit: exitCodes.leftovers,
    what: (facts) => `Processes of ${facts.cluster} still run.`,
    why: (facts) => `They did not end after SIGKILL: pids ${facts.pids}.`,
    fix: (facts) =>
      `The kernel may still be busy with them. Wait a moment, then repeat \`replab down${clusterFlag(facts)}\`.`,
  }),
  'no-free-port': defineError({
    exit: refused,
    what: (facts) => `This machine has no free port${facts.node ? ` for ${facts.node}` : ''}.`,
    why: 'Each node needs ports on 127.0.0.1, and so does each link between two nodes.',
    fix: 'Use fewer nodes, or end another cluster with `replab down -c NAME`.',
  }),
  'limit-too-low': defineError<'what' | 'nodes' | 'needed' | 'allowed' | 'flag'>({
    exit: refused,
    what: (facts) => `The limit on ${facts.what} is too low.`,
    why: (facts) => `${facts.nodes} nodes need about ${facts.needed}; here ${facts.allowed} are allowed.`,
    fix: (facts) => `Raise it (\`ulimit ${facts.flag} ${facts.needed}\`), or start fewer nodes.`,
  }),

  // Waiting and judging.
  timeout: defineError<
    | CauseFact
    | RequestFact
    | AbortFact
    | 'what'
    | 'within'
    | 'alternative'
    | 'awaited'
    | 'withinMs'
    | 'isEventMissing'
  >({
    exit: timeout,
    what: (facts) => `${facts.what} took longer than ${facts.within}.`,
    why: (facts) => (facts.look ? whetherDone(facts) : whyLate(facts)),
    fix: (facts) => {
      if (facts.alternative) return `${endCause(facts, '')} ${facts.alternative}`.trim();
      return endCause(
        facts,
        facts.look ? adviseEffectCheck(facts) : `Give it more time: ${suggestTimeout(facts)}.`,
      );
    },
    definite: false,
  }),

  // The process itself.
  interrupted: defineError<AbortFact>({
    exit: exitCodes.interrupted,
    what: 'Interrupted.',
    why: whetherDone,
    fix: adviseEffectCheck,
    definite: false,
  }),
  terminated: defineError<AbortFact>({
    exit: exitCodes.terminated,
    what: 'Terminated.',
    why: whetherDone,
    fix: adviseEffectCheck,
    definite: false,
  }),
  internal: defineError<'message' | 'thrownAt'>({
    exit: internal,
    what: (facts) => `This is a bug in replab${facts.message === undefined ? '.' : `: ${facts.message}`}`,
    why: (facts) =>
      `replab reached a state that should be impossible${facts.thrownAt ? `, at ${facts.thrownAt}` : ''}.`,
    fix: 'Report this bug to the maintainer. Send this error, the commands that led to it, and your version of replab. REPLAB_DEBUG=1 adds the stack.',
    definite: false,
  }),
};
