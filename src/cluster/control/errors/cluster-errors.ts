/**
 * Errors between a command, a cluster and its supervisor, in which no node is involved.
 * Each entry is `defineError<names of its facts>(exit code, what happened, why, the fix)`. The facts `f` are the values
 * that the error was thrown with. `c(f)` is ` -c CLUSTER`. `detail(f, text)` is the thrown reason, or else `text`.
 * Likewise, `because` gives a diagnosed cause, such as "n1 is paused", and `endCause` the command that ends that cause.
 */
import {
  because,
  c,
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
  usage: defineError<'message' | 'usage' | 'command' | 'isMalformed'>(
    usage,
    (f) => f.message ?? 'The command line cannot be run.',
    (f) => `The usage is \`replab ${f.usage ?? 'COMMAND [arguments] [options]'}\`.`,
    (f) => (f.command ? `See \`replab ${f.command} --help\`.` : 'See `replab --help`.'),
  ),
  'over-limit': defineError<'source' | 'isNested'>(
    usage,
    (f) => `${f.source} is ${f.isNested === true ? 'nested too deeply' : 'too large'}.`,
    (f) => detail(f, 'Each input has a limit.'),
    'Check that this is the right input, or divide it. `replab help limits` lists all limits.',
  ),
  'attach-failed': defineError<'isTaken' | 'advice'>(
    refused,
    'The cluster was not attached.',
    (f) => detail(f, 'A server does not answer, or refuses the login.'),
    (f) =>
      f.isTaken === true
        ? 'Choose another name with `-c NAME`.'
        : (f.advice ??
          'Check the URL, and that the server accepts this login from this machine. `replab help attaching` lists the rights that the user needs.'),
  ),
  'bad-setting': defineError<SettingFact | 'onlyIn' | 'meant' | 'advice'>(
    usage,
    (f) => {
      if (f.detail) return `${JSON.stringify(f.value)} is not a valid value for ${f.name}.`;
      if (f.advice) return `\`set\` cannot change the ${f.name} of a cluster.`;
      if (f.onlyIn) return `The setting ${f.name} belongs to ${f.onlyIn}, and ${f.cluster} does not have it.`;
      return `There is no setting ${f.name}.${didYouMean(f.meant ?? null)}`;
    },
    (f) =>
      f.advice
        ? 'It is an option of `up`, and no setting.'
        : detail(
            f,
            f.names === ''
              ? 'In the mode of this cluster, no setting can change while it runs.'
              : `These settings can change on a running cluster: ${f.names}.`,
          ),
    (f) => f.advice ?? 'See `replab help set`.',
  ),
  'setting-fixed': defineError<SettingFact | 'keepsData' | 'needed'>(
    refused,
    (f) => `${f.name} cannot change on a running cluster.`,
    'Nodes read this setting only when they start.',
    (f) =>
      f.keepsData === true
        ? `Start the cluster again with its data: \`replab down --keep${c(f)}\`, then \`replab up${c(f)} --${f.name} ${f.value}\`.`
        : `Create the cluster again with this setting, which removes its data: \`replab down${c(f)}\`, then \`replab up${c(f)}${f.engine ? ` --engine ${f.engine}` : ''} --mode ${f.mode} ${f.regions ? `--regions ${f.regions}` : `--nodes ${f.nodes}`}${f.needed ? ` ${f.needed}` : ''} --${f.name} ${f.value}\`. Add the other options that you gave to it before.`,
  ),
  'settings-conflict': defineError<'fitting' | 'alternative'>(
    refused,
    'These settings do not fit together.',
    (f) => detail(f, 'One of them needs another value of a second one.'),
    (f) => {
      if (f.fitting) return `Change them in one step: \`replab set${c(f)} ${f.fitting}\`.`;
      if (f.alternative) return `Use a value that fits: \`replab set${c(f)} ${f.alternative}\`.`;
      return `Choose another value. \`replab set${c(f)}\` lists the settings in force.`;
    },
  ),
  'bad-fault': defineError<'text' | 'fault'>(
    usage,
    notValidFault,
    (f) => detail(f, 'It names something that does not exist.'),
    (f) => `See \`replab help ${f.fault?.[0] ?? f.text}\`.`,
  ),
  'bad-regions': defineError<'option' | 'text'>(
    usage,
    (f) => `--${f.option} ${f.text} is not valid.`,
    (f) => detail(f, 'It does not have the expected form.'),
    'See `replab help up`.',
  ),
  'bad-history': defineError<'file' | 'line'>(
    usage,
    (f) => `${f.file}:${f.line} is not valid.`,
    (f) => detail(f, 'It does not have the form of an operation.'),
    'See `replab help check` for the formats of a history.',
  ),
  'several-clusters': defineError<'names' | 'first'>(
    usage,
    'There are several clusters.',
    (f) => `The command does not name one of them: ${f.names}.`,
    (f) => `Name one, such as \`-c ${f.first}\`, or set REPLAB_CLUSTER.`,
  ),

  // Finding things.
  'no-cluster': defineError<'lab' | 'isForRecording'>(
    notFound,
    (f) => (f.lab ? 'Only the cluster of a lab is up.' : 'No cluster is up.'),
    (f) => {
      if (f.lab) return 'A command uses it only when you name it.';
      if (f.isForRecording !== true) return 'This command needs one.';
      return 'This command reads the recording of a cluster, and `down` deletes that. `down --keep` keeps it.';
    },
    (f) => {
      if (f.lab) return `Name it: \`-c ${f.lab}\`. Or start a cluster of your own: \`replab up\`.`;
      return f.isForRecording === true ? 'Record a new run: `replab up`.' : 'Start one: `replab up`.';
    },
  ),
  'no-such-cluster': defineError<'names' | 'meant' | 'ending'>(
    notFound,
    (f) => `There is no cluster called ${f.cluster}.`,
    (f) => (f.names ? `The clusters are: ${f.names}.` : 'There are no clusters.'),
    (f) =>
      f.meant
        ? `Did you mean \`-c ${f.meant}\`? \`replab ls\` lists all clusters.`
        : `\`replab ls\` lists all clusters${f.ending === true ? '.' : `; \`replab up${c(f)}\` starts this one.`}`,
  ),
  'cluster-kept': defineError(
    notFound,
    (f) => `Cluster ${f.cluster} is down; its data are kept.`,
    '`replab down --keep` has kept them.',
    (f) => `Start it again: \`replab up${c(f)}\`. Or remove its data: \`replab down${c(f)}\`.`,
  ),
  'supervisor-gone': defineError<'reaped'>(
    notFound,
    (f) => `The supervisor of ${f.cluster} does not run any more.`,
    (f) =>
      `It was killed, or the machine restarted. If it crashed, logs/supervisor.log in the cluster's directory has the stack. Remaining processes of the cluster that replab ended now: ${f.reaped ?? 0}.`,
    (f) =>
      `Start the cluster again with its data: \`replab up${c(f)}\`. Or remove it: \`replab down${c(f)}\`.`,
  ),
  'state-lost': defineError<'path'>(
    notFound,
    (f) => `The directory of ${f.cluster} is gone.`,
    (f) =>
      `${f.path} was removed, renamed or replaced while the cluster was up, so its supervisor ends the cluster and writes nothing there.`,
    (f) =>
      `Start the cluster again: \`replab up${c(f)}\`. If you renamed the directory, give it its old name first.`,
  ),
  'no-such-node': defineError<'nodes'>(
    notFound,
    (f) => `There is no node called ${f.node}.`,
    (f) => `The cluster has ${f.nodes}.`,
    'Name one of them.',
  ),
  'no-such-region': defineError<'region' | 'regions' | 'mode'>(
    notFound,
    (f) => `There is no region called ${f.region}.`,
    (f) => (f.regions ? `The cluster has ${f.regions}.` : 'The cluster has no regions.'),
    (f) => (f.regions ? 'Name one of them.' : `Leave out \`--region\`.${offerRegions(f)}`),
  ),
  'selector-empty': defineError<CauseFact | 'selector' | 'roles'>(
    notFound,
    (f) => `${f.selector} matches no node now.`,
    (f) => because(f, `The nodes are: ${f.roles}.`),
    (f) => endCause(f, 'Name a node, or wait until one matches.'),
  ),
  'no-such-fault': defineError<'id' | 'ids'>(
    notFound,
    (f) => `There is no fault ${f.id}.`,
    (f) => (f.ids ? `These faults are in force: ${f.ids}.` : 'No fault is in force.'),
    (f) =>
      f.ids
        ? `\`replab faults${c(f)}\` shows them; \`replab heal${c(f)}\` ends them all.`
        : `There is nothing to heal. A node that is down or paused is no fault: \`replab status${c(f)}\` shows such nodes.`,
  ),

  // Clusters and their supervisor.
  'cluster-exists': defineError<'mode' | 'database'>(
    refused,
    (f) => `Cluster ${f.cluster} is already up.`,
    (f) =>
      `${f.mode ? `It ${f.database ? `runs ${f.database} in` : 'has'} the mode ${f.mode}. ` : ''}A name belongs to one cluster at a time.`,
    (f) =>
      `Use it, or end it first: \`replab down${c(f)}\`. Or start a second one: add \`-c ${f.cluster}-2\`. Each command must then name its cluster.`,
  ),
  'init-changed': defineError<'isRecorded'>(
    refused,
    (f) => `The kept data of cluster ${f.cluster} may not be those of --init.`,
    (f) =>
      f.isRecorded
        ? 'The files of --init have changed since the cluster loaded them.'
        : 'The cluster has no record that it has loaded these files completely.',
    (f) =>
      `To load the files, first remove the data: \`replab down -c ${f.cluster}\`. To keep the data as they are, start without --init, and without the key init in replab.yaml.`,
  ),
  'kept-differs': defineError<'field' | 'kept' | 'asked' | 'origin'>(
    refused,
    (f) => `The kept data of cluster ${f.cluster} do not fit these options.`,
    (f) =>
      `The cluster ${f.detail ? 'last ran' : 'was created'} with ${f.field} ${f.kept}, not ${f.asked}${f.origin ? ` (${f.origin})` : ''}.${f.detail ? ` ${f.detail}.` : ''}`,
    (f) =>
      `Start it as it was: \`replab up${c(f)}${f.origin ? ' --file none' : ''}\`. Or remove its data first: \`replab down${c(f)}\`.`,
  ),
  'port-taken': defineError<'port' | 'origin'>(
    refused,
    (f) => `Cluster ${f.cluster} cannot listen on port ${f.port}${f.origin ? ` (${f.origin})` : ''}.`,
    (f) => `The port ${f.detail}.`,
    'Choose another one with --port. With --port 0, replab takes any free port.',
  ),
  stopping: defineError(
    refused,
    (f) => `Cluster ${f.cluster} is going down.`,
    '`replab down` is ending it.',
    'Wait until it is down.',
  ),
  bypassed: defineError<'engine'>(
    refused,
    (f) => `The servers of cluster ${f.cluster} do not talk only through the links of replab.`,
    (f) =>
      `${detail(f, 'A server has a direct connection to another one.')} Faults would not reach that traffic.`,
    (f) =>
      `replab has ended the servers that it just started. \`replab engines ${f.engine}\` shows the installed versions; choose another one with \`--engine ${f.engine}@VERSION\`.`,
  ),
  'not-ready': defineError<'failedNode' | 'freeKiB' | 'path'>(
    refused,
    (f) => `Cluster ${f.cluster} did not become ready.`,
    (f) => detail(f, 'Some nodes did not answer or did not catch up in time.'),
    (f) =>
      typeof f.freeKiB === 'number'
        ? `Free some space in ${f.path}, which has ${f.freeKiB} KiB left, and start the cluster again: \`replab up${c(f)}\`.`
        : `replab has ended all of its processes. Try again: \`replab up${c(f)}\`.`,
  ),
  'reset-incomplete': defineError(
    unknown,
    (f) => `Cluster ${f.cluster} was reset, but not all of its nodes are up.`,
    (f) => detail(f, 'A node did not start again with its new disk.'),
    (f) => `The old data are gone. Reset the cluster again: \`replab reset${c(f)}\`. ${seeStatus(f)}`,
  ),
  'supervisor-failed': defineError(
    internal,
    (f) => `The supervisor of ${f.cluster} did not start.`,
    (f) => detail(f, 'It ended before it was ready.'),
    'Report this bug to the maintainer. Send this error, the log, and your version of replab.',
  ),
  'node-failed': defineError(
    internal,
    (f) => `Node ${f.node} did not start.`,
    (f) => detail(f, 'Its process ended before it was ready.'),
    (f) => `See \`replab logs${c(f)} ${f.node}\`.`,
  ),
  'server-failed': defineError<'starting'>(
    refused,
    (f) => `Node ${f.node} did not start.`,
    (f) => detail(f, 'Its server ended before it was ready.'),
    (f) =>
      f.starting === true
        ? `See \`replab logs${c(f)} ${f.node}\`.`
        : `See \`replab logs${c(f)} ${f.node}\`. If its data are the cause, and other nodes have them too, give it an empty disk: \`replab kill${c(f)} ${f.node} --wipe\`, then \`replab start${c(f)} ${f.node}\`.`,
  ),
  'store-unusable': defineError<CauseFact | 'starting' | 'path'>(
    refused,
    (f) => `Node ${f.node} cannot use its data files.`,
    (f) => because(f, detail(f, 'Its files are damaged, or cannot be written.')),
    (f) =>
      remedy(f) !== null
        ? `End the fault: ${remedy(f)}, then \`replab start${c(f)} ${f.node}\`.`
        : f.starting === true
          ? `Repair the files, then start the cluster again: \`replab up${c(f)}\`. Or remove the cluster with all its data: \`replab down${c(f)}\`.`
          : `Repair the files, then start the node again. Or give this one an empty disk, which it fills from the other nodes: \`replab kill${c(f)} ${f.node} --wipe\`, then \`replab start${c(f)} ${f.node}\`.`,
  ),
  unresponsive: defineError<'isHasty' | 'pid'>(
    timeout,
    (f) =>
      f.isHasty === true
        ? `The time was up before the supervisor of ${f.cluster} could answer.`
        : `The supervisor of ${f.cluster} does not answer.`,
    (f) =>
      f.isHasty === true
        ? 'Even a healthy one may need longer.'
        : `Its process${f.pid ? ` (pid ${f.pid})` : ''} is alive, but busy or stopped.`,
    (f) =>
      f.isHasty === true
        ? 'Give it more time: `--timeout 10s`.'
        : `Try again. If it still does not answer, end the cluster by force and keep its data: \`replab down${c(f)} --keep\`.`,
    false,
  ),
  'wrong-token': defineError(
    refused,
    'The supervisor refused the request.',
    'The request does not contain the token of this cluster.',
    'Run the command as the user who started the cluster.',
  ),
  'bad-message': defineError(
    refused,
    'The supervisor could not read the request.',
    (f) => detail(f, 'It is not a line of JSON in the expected form.'),
    'Use the same version of replab as the one that started the cluster.',
  ),
  leftovers: defineError<'pids'>(
    exitCodes.leftovers,
    (f) => `Processes of ${f.cluster} still run.`,
    (f) => `They did not end after SIGKILL: pids ${f.pids}.`,
    (f) => `The kernel may still be busy with them. Wait a moment, then repeat \`replab down${c(f)}\`.`,
  ),
  'no-free-port': defineError(
    refused,
    (f) => `This machine has no free port${f.node ? ` for ${f.node}` : ''}.`,
    'Each node needs ports on 127.0.0.1, and so does each link between two nodes.',
    'Use fewer nodes, or end another cluster with `replab down -c NAME`.',
  ),
  'limit-too-low': defineError<'what' | 'nodes' | 'needed' | 'allowed' | 'flag'>(
    refused,
    (f) => `The limit on ${f.what} is too low.`,
    (f) => `${f.nodes} nodes need about ${f.needed}; here ${f.allowed} are allowed.`,
    (f) => `Raise it (\`ulimit ${f.flag} ${f.needed}\`), or start fewer nodes.`,
  ),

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
  >(
    timeout,
    (f) => `${f.what} took longer than ${f.within}.`,
    (f) => (f.look ? whetherDone(f) : whyLate(f)),
    (f) => {
      if (f.alternative) return `${endCause(f, '')} ${f.alternative}`.trim();
      return endCause(f, f.look ? adviseEffectCheck(f) : `Give it more time: ${suggestTimeout(f)}.`);
    },
    false,
  ),

  // The process itself.
  interrupted: defineError<AbortFact>(
    exitCodes.interrupted,
    'Interrupted.',
    whetherDone,
    adviseEffectCheck,
    false,
  ),
  terminated: defineError<AbortFact>(
    exitCodes.terminated,
    'Terminated.',
    whetherDone,
    adviseEffectCheck,
    false,
  ),
  internal: defineError<'message' | 'thrownAt'>(
    internal,
    (f) => `This is a bug in replab${f.message === undefined ? '.' : `: ${f.message}`}`,
    (f) => `replab reached a state that should be impossible${f.thrownAt ? `, at ${f.thrownAt}` : ''}.`,
    'Report this bug to the maintainer. Send this error, the commands that led to it, and your version of replab. REPLAB_DEBUG=1 adds the stack.',
    false,
  ),
};
