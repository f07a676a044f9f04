/** Errors of `replab load`, and of the histories that it records. */
import { clusterFlag, defineError, detail } from './error-definition.ts';
import { exitCodes } from './exit-codes.ts';

const { usage, notFound, refused, internal } = exitCodes;

export const loadErrors = {
  'several-histories': defineError<'names' | 'first'>({
    exit: usage,
    what: (facts) => `${facts.cluster} has several histories.`,
    why: (facts) => `The command does not name one of them: ${facts.names}.`,
    fix: (facts) => `Name one: \`replab check${clusterFlag(facts)} ${facts.first}\`.`,
  }),
  'no-such-history': defineError<'id' | 'names'>({
    exit: notFound,
    what: (facts) =>
      facts.id ? `${facts.cluster} has no history called ${facts.id}.` : `${facts.cluster} has no history.`,
    why: (facts) =>
      facts.names
        ? `It has ${facts.names}.`
        : '`replab load` records one, and commands such as `put` and `get` record the history `manual`.',
    fix: (facts) => `Record one: \`replab load${clusterFlag(facts)} register --for 2s\`.`,
  }),
  'no-such-run': defineError<'exists' | 'run' | 'names' | 'advice'>({
    exit: notFound,
    what: (facts) =>
      facts.exists ? `${facts.run} contains no recorded run.` : `There is no run called ${facts.run}.`,
    why: (facts) =>
      `A run is a cluster, a load such as l1, or the folder that a lab has kept. \`down\` deletes the run of a cluster, unless it has --keep. ${facts.names ? `For example, there is ${facts.names}.` : 'There is none now.'}`,
    fix: (facts) =>
      facts.advice ??
      '`replab ls` lists the clusters. For a lab, add --report FILE or --keep to the command that runs it.',
  }),
  'several-loads': defineError<'names' | 'first'>({
    exit: usage,
    what: (facts) => `${facts.cluster} has several loads.`,
    why: (facts) => `The command does not name one of them: ${facts.names}.`,
    fix: (facts) => `Name one: \`replab load${clusterFlag(facts)} stop ${facts.first}\`.`,
  }),
  'no-such-load': defineError<'id' | 'names'>({
    exit: notFound,
    what: (facts) =>
      facts.id
        ? `${facts.cluster} has no load called ${facts.id}.`
        : `No load is running on ${facts.cluster}.`,
    why: (facts) =>
      facts.names ? `These loads are running: ${facts.names}.` : 'All loads have ended, or none was started.',
    fix: (facts) => `\`replab load${clusterFlag(facts)} ls\` lists all loads, also those that have ended.`,
  }),
  'no-writing-load': defineError<'id' | 'isEnded'>({
    exit: notFound,
    what: (facts) =>
      facts.id
        ? `Load ${facts.id} ${facts.isEnded ? 'ended during the wait' : 'only reads'}.`
        : `No load is running on ${facts.cluster}.`,
    why: '`wait writes` waits for the writes of a running load.',
    fix: (facts) =>
      `Start one that writes until it is stopped: \`replab load${clusterFlag(facts)} register --background\`.`,
  }),
  'load-running': defineError<'id'>({
    exit: refused,
    what: (facts) => `Load ${facts.id} is still running.`,
    why: 'Its history is complete only when it has ended.',
    fix: (facts) => `Stop it first: \`replab load${clusterFlag(facts)} stop ${facts.id}\`.`,
  }),
  'load-lost': defineError<'id'>({
    exit: notFound,
    what: (facts) => `Load ${facts.id} was killed, so it has no result.`,
    why: 'A load computes its result when it ends.',
    fix: (facts) => `Its history is kept. Check it: \`replab check${clusterFlag(facts)} ${facts.id}\`.`,
  }),
  'load-failed': defineError<'workload'>({
    exit: internal,
    what: 'The process of the load did not start.',
    why: (facts) => detail(facts, 'It ended before its first operation.'),
    fix: (facts) =>
      `See the log, or run the load in the foreground: \`replab load${clusterFlag(facts)} ${facts.workload}\`.`,
  }),
  'too-many-clients': defineError<'clients' | 'openFiles' | 'most' | 'needed'>({
    exit: refused,
    what: (facts) => `The cluster cannot serve ${facts.clients} clients at a time.`,
    why: (facts) =>
      `The cluster was started with a limit of ${facts.openFiles} open files, which is enough for ${facts.most} clients; ${facts.clients} clients need ${facts.needed}.`,
    fix: (facts) =>
      `Use at most \`--clients ${facts.most}\`. Or end the cluster, raise the limit (\`ulimit -n ${facts.needed}\`), and start the cluster again.`,
  }),
};
