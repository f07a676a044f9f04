import type { Command } from '../cli/command.ts';

/**
 * Each group has the folder of its name. `network` and `machine` share `faults/`, and `run`, `drill` and
 * `sweep` are in `clusters/`, because they have the options of `up`.
 */
export const groups = {
  labs: 'Labs',
  testing: 'Test your program',
  clusters: 'Clusters',
  status: 'Status and logs',
  data: 'Keys and values',
  nodes: 'Nodes',
  network: 'Network faults',
  machine: 'Machine faults',
  leadership: 'Leadership and settings',
  checks: 'Workloads and checks',
  about: 'About replab',
} as const;

export interface CommandRow {
  readonly group: keyof typeof groups;
  /** Imports the command only when it is needed: `get` should not load the code of `up`. */
  load(): Promise<Command>;
}

/** Every command. The command line, its help and docs/commands.md are made from this. */
export const commands = {
  lab: { group: 'labs', load: async () => (await import('../labs/commands/lab.ts')).labCommand },
  smoke: { group: 'labs', load: async () => (await import('../labs/commands/smoke.ts')).smokeCommand },
  playground: {
    group: 'labs',
    load: async () => (await import('../labs/commands/playground.ts')).playgroundCommand,
  },
  challenge: {
    group: 'labs',
    load: async () => (await import('../labs/commands/challenge.ts')).challengeCommand,
  },
  up: { group: 'clusters', load: async () => (await import('./clusters/up.ts')).upCommand },
  init: { group: 'testing', load: async () => (await import('../testing/commands/init.ts')).initCommand },
  run: { group: 'testing', load: async () => (await import('../testing/commands/run.ts')).runProgramCommand },
  drill: { group: 'testing', load: async () => (await import('../testing/commands/drill.ts')).drillCommand },
  sweep: { group: 'testing', load: async () => (await import('../testing/commands/sweep.ts')).sweepCommand },
  attach: { group: 'clusters', load: async () => (await import('./clusters/attach.ts')).attachCommand },
  down: { group: 'clusters', load: async () => (await import('./clusters/down.ts')).downCommand },
  reset: { group: 'clusters', load: async () => (await import('./clusters/reset.ts')).resetCommand },
  ls: { group: 'clusters', load: async () => (await import('./clusters/ls.ts')).lsCommand },
  url: { group: 'clusters', load: async () => (await import('./clusters/url.ts')).urlCommand },
  env: { group: 'clusters', load: async () => (await import('./clusters/env.ts')).envCommand },
  status: { group: 'status', load: async () => (await import('./status/status.ts')).statusCommand },
  watch: { group: 'status', load: async () => (await import('../watch/commands/watch.ts')).watchCommand },
  report: { group: 'status', load: async () => (await import('./status/report.ts')).reportCommand },
  events: { group: 'status', load: async () => (await import('./status/events.ts')).eventsCommand },
  logs: { group: 'status', load: async () => (await import('./status/logs.ts')).logsCommand },
  log: { group: 'status', load: async () => (await import('./status/log.ts')).logCommand },
  lost: { group: 'status', load: async () => (await import('./status/lost.ts')).lostCommand },
  diff: { group: 'status', load: async () => (await import('./status/diff.ts')).diffCommand },
  checkpoint: {
    group: 'status',
    load: async () => (await import('./status/checkpoint.ts')).checkpointCommand,
  },
  conflicts: {
    group: 'status',
    load: async () => (await import('./status/conflicts.ts')).conflictsCommand,
  },
  put: { group: 'data', load: async () => (await import('./data/put.ts')).putCommand },
  get: { group: 'data', load: async () => (await import('./data/get.ts')).getCommand },
  del: { group: 'data', load: async () => (await import('./data/del.ts')).delCommand },
  incr: { group: 'data', load: async () => (await import('./data/incr.ts')).incrCommand },
  cas: { group: 'data', load: async () => (await import('./data/cas.ts')).casCommand },
  sql: { group: 'data', load: async () => (await import('./data/sql.ts')).sqlCommand },
  edit: { group: 'data', load: async () => (await import('./data/edit.ts')).editCommand },
  hints: { group: 'data', load: async () => (await import('./data/hints.ts')).hintsCommand },
  repair: { group: 'data', load: async () => (await import('./data/repair.ts')).repairCommand },
  ring: { group: 'data', load: async () => (await import('./data/ring.ts')).ringCommand },
  sink: { group: 'data', load: async () => (await import('./data/sink.ts')).sinkCommand },
  token: { group: 'data', load: async () => (await import('./data/token.ts')).tokenCommand },
  node: { group: 'nodes', load: async () => (await import('./nodes/node.ts')).nodeCommand },
  kill: { group: 'nodes', load: async () => (await import('./nodes/kill.ts')).killCommand },
  stop: { group: 'nodes', load: async () => (await import('./nodes/stop.ts')).stopCommand },
  start: { group: 'nodes', load: async () => (await import('./nodes/start.ts')).startCommand },
  restart: { group: 'nodes', load: async () => (await import('./nodes/restart.ts')).restartCommand },
  pause: { group: 'nodes', load: async () => (await import('./nodes/pause.ts')).pauseCommand },
  resume: { group: 'nodes', load: async () => (await import('./nodes/resume.ts')).resumeCommand },
  skip: { group: 'nodes', load: async () => (await import('./nodes/skip.ts')).skipCommand },
  offline: { group: 'nodes', load: async () => (await import('./nodes/offline.ts')).offlineCommand },
  online: { group: 'nodes', load: async () => (await import('./nodes/online.ts')).onlineCommand },
  partition: { group: 'network', load: async () => (await import('./faults/partition.ts')).partitionCommand },
  cut: { group: 'network', load: async () => (await import('./faults/cut.ts')).cutCommand },
  isolate: { group: 'network', load: async () => (await import('./faults/isolate.ts')).isolateCommand },
  link: { group: 'network', load: async () => (await import('./faults/link.ts')).linkCommand },
  lag: { group: 'network', load: async () => (await import('./faults/lag.ts')).lagCommand },
  trap: { group: 'network', load: async () => (await import('./faults/trap.ts')).trapCommand },
  heal: { group: 'network', load: async () => (await import('./faults/heal.ts')).healCommand },
  faults: { group: 'network', load: async () => (await import('./faults/faults.ts')).faultsCommand },
  skew: { group: 'machine', load: async () => (await import('./faults/skew.ts')).skewCommand },
  limit: { group: 'machine', load: async () => (await import('./faults/limit.ts')).limitCommand },
  disk: { group: 'machine', load: async () => (await import('./faults/disk.ts')).diskCommand },
  switchover: {
    group: 'leadership',
    load: async () => (await import('./leadership/switchover.ts')).switchoverCommand,
  },
  failover: {
    group: 'leadership',
    load: async () => (await import('./leadership/failover.ts')).failoverCommand,
  },
  promote: {
    group: 'leadership',
    load: async () => (await import('./leadership/promote.ts')).promoteCommand,
  },
  topology: {
    group: 'leadership',
    load: async () => (await import('./leadership/topology.ts')).topologyCommand,
  },
  home: { group: 'leadership', load: async () => (await import('./leadership/home.ts')).homeCommand },
  set: { group: 'leadership', load: async () => (await import('./leadership/set.ts')).setCommand },
  expect: { group: 'checks', load: async () => (await import('./checks/expect.ts')).expectCommand },
  'expect-exit': {
    group: 'checks',
    load: async () => (await import('./checks/expect-exit.ts')).expectExitCommand,
  },
  wait: { group: 'checks', load: async () => (await import('./checks/wait.ts')).waitCommand },
  load: { group: 'checks', load: async () => (await import('./checks/load.ts')).loadCommand },
  check: { group: 'checks', load: async () => (await import('./checks/check.ts')).checkCommand },
  chaos: { group: 'checks', load: async () => (await import('./checks/chaos.ts')).chaosCommand },
  pbs: { group: 'checks', load: async () => (await import('./checks/pbs.ts')).pbsCommand },
  sim: { group: 'checks', load: async () => (await import('./checks/sim.ts')).simCommand },
  modes: { group: 'about', load: async () => (await import('./about/modes.ts')).modesCommand },
  engines: { group: 'about', load: async () => (await import('./about/engines.ts')).enginesCommand },
  errors: { group: 'about', load: async () => (await import('./about/errors.ts')).errorsCommand },
  doctor: { group: 'about', load: async () => (await import('./about/doctor.ts')).doctorCommand },
  completion: { group: 'about', load: async () => (await import('./about/completion.ts')).completionCommand },
  shell: { group: 'about', load: async () => (await import('./about/shell.ts')).shellCommand },
  version: { group: 'about', load: async () => (await import('./about/version.ts')).versionCommand },
} as const satisfies Readonly<Record<string, CommandRow>>;

export type CommandName = keyof typeof commands;

export const commandNames = Object.keys(commands) as readonly CommandName[];

export function isCommandName(name: string): name is CommandName {
  return Object.hasOwn(commands, name);
}
