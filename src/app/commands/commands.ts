import type { Command } from './command.ts';

export const groups = {
  lab: 'Labs',
  cluster: 'Clusters',
  look: 'Status and logs',
  data: 'Keys and values',
  node: 'Nodes',
  network: 'Network faults',
  machine: 'Machine faults',
  settings: 'Leadership and settings',
  check: 'Tests and checks',
  help: 'About replab',
} as const;

export interface CommandRow {
  readonly group: keyof typeof groups;
  /** Imports the command only when it is needed: `get` should not load the code of `up`. */
  load(): Promise<Command>;
}

/** Every command. The command line, its help and the README's table are made from this. */
export const commands = {
  lab: { group: 'lab', load: async () => (await import('./lab.ts')).labCommand },
  up: { group: 'cluster', load: async () => (await import('./up.ts')).upCommand },
  attach: { group: 'cluster', load: async () => (await import('./attach.ts')).attachCommand },
  down: { group: 'cluster', load: async () => (await import('./down.ts')).downCommand },
  reset: { group: 'cluster', load: async () => (await import('./reset.ts')).resetCommand },
  ls: { group: 'cluster', load: async () => (await import('./ls.ts')).lsCommand },
  url: { group: 'cluster', load: async () => (await import('./url.ts')).urlCommand },
  status: { group: 'look', load: async () => (await import('./status.ts')).statusCommand },
  watch: { group: 'look', load: async () => (await import('./watch.ts')).watchCommand },
  report: { group: 'look', load: async () => (await import('./report.ts')).reportCommand },
  events: { group: 'look', load: async () => (await import('./events.ts')).eventsCommand },
  logs: { group: 'look', load: async () => (await import('./logs.ts')).logsCommand },
  log: { group: 'look', load: async () => (await import('./single-leader/log.ts')).logCommand },
  lost: { group: 'look', load: async () => (await import('./single-leader/lost.ts')).lostCommand },
  diff: { group: 'look', load: async () => (await import('./diff.ts')).diffCommand },
  checkpoint: {
    group: 'look',
    load: async () => (await import('./single-leader/checkpoint.ts')).checkpointCommand,
  },
  conflicts: {
    group: 'look',
    load: async () => (await import('./multi-leader/conflicts.ts')).conflictsCommand,
  },
  put: { group: 'data', load: async () => (await import('./put.ts')).putCommand },
  get: { group: 'data', load: async () => (await import('./get.ts')).getCommand },
  del: { group: 'data', load: async () => (await import('./del.ts')).delCommand },
  incr: { group: 'data', load: async () => (await import('./incr.ts')).incrCommand },
  cas: { group: 'data', load: async () => (await import('./cas.ts')).casCommand },
  sql: { group: 'data', load: async () => (await import('./single-leader/sql.ts')).sqlCommand },
  edit: { group: 'data', load: async () => (await import('./multi-leader/edit.ts')).editCommand },
  hints: { group: 'data', load: async () => (await import('./leaderless/hints.ts')).hintsCommand },
  repair: { group: 'data', load: async () => (await import('./leaderless/repair.ts')).repairCommand },
  ring: { group: 'data', load: async () => (await import('./leaderless/ring.ts')).ringCommand },
  sink: { group: 'data', load: async () => (await import('./single-leader/sink.ts')).sinkCommand },
  token: { group: 'data', load: async () => (await import('./token.ts')).tokenCommand },
  node: { group: 'node', load: async () => (await import('./single-leader/node.ts')).nodeCommand },
  kill: { group: 'node', load: async () => (await import('./kill.ts')).killCommand },
  stop: { group: 'node', load: async () => (await import('./stop.ts')).stopCommand },
  start: { group: 'node', load: async () => (await import('./start.ts')).startCommand },
  restart: { group: 'node', load: async () => (await import('./restart.ts')).restartCommand },
  pause: { group: 'node', load: async () => (await import('./pause.ts')).pauseCommand },
  resume: { group: 'node', load: async () => (await import('./resume.ts')).resumeCommand },
  skip: { group: 'node', load: async () => (await import('./single-leader/skip.ts')).skipCommand },
  offline: { group: 'node', load: async () => (await import('./multi-leader/offline.ts')).offlineCommand },
  online: { group: 'node', load: async () => (await import('./multi-leader/online.ts')).onlineCommand },
  partition: { group: 'network', load: async () => (await import('./partition.ts')).partitionCommand },
  cut: { group: 'network', load: async () => (await import('./cut.ts')).cutCommand },
  isolate: { group: 'network', load: async () => (await import('./isolate.ts')).isolateCommand },
  link: { group: 'network', load: async () => (await import('./link.ts')).linkCommand },
  heal: { group: 'network', load: async () => (await import('./heal.ts')).healCommand },
  faults: { group: 'network', load: async () => (await import('./faults.ts')).faultsCommand },
  skew: { group: 'machine', load: async () => (await import('./skew.ts')).skewCommand },
  limit: { group: 'machine', load: async () => (await import('./limit.ts')).limitCommand },
  disk: { group: 'machine', load: async () => (await import('./disk.ts')).diskCommand },
  switchover: {
    group: 'settings',
    load: async () => (await import('./single-leader/switchover.ts')).switchoverCommand,
  },
  failover: {
    group: 'settings',
    load: async () => (await import('./single-leader/failover.ts')).failoverCommand,
  },
  promote: {
    group: 'settings',
    load: async () => (await import('./single-leader/promote.ts')).promoteCommand,
  },
  topology: {
    group: 'settings',
    load: async () => (await import('./multi-leader/topology.ts')).topologyCommand,
  },
  home: { group: 'settings', load: async () => (await import('./multi-leader/home.ts')).homeCommand },
  set: { group: 'settings', load: async () => (await import('./set.ts')).setCommand },
  expect: { group: 'check', load: async () => (await import('./expect.ts')).expectCommand },
  'expect-exit': { group: 'check', load: async () => (await import('./expect-exit.ts')).expectExitCommand },
  wait: { group: 'check', load: async () => (await import('./wait.ts')).waitCommand },
  load: { group: 'check', load: async () => (await import('./load.ts')).loadCommand },
  check: { group: 'check', load: async () => (await import('./check.ts')).checkCommand },
  chaos: { group: 'check', load: async () => (await import('./chaos.ts')).chaosCommand },
  pbs: { group: 'check', load: async () => (await import('./leaderless/pbs.ts')).pbsCommand },
  sim: { group: 'check', load: async () => (await import('./sim.ts')).simCommand },
  modes: { group: 'help', load: async () => (await import('./modes.ts')).modesCommand },
  engines: { group: 'help', load: async () => (await import('./engines.ts')).enginesCommand },
  errors: { group: 'help', load: async () => (await import('./errors.ts')).errorsCommand },
  doctor: { group: 'help', load: async () => (await import('./doctor.ts')).doctorCommand },
  completion: { group: 'help', load: async () => (await import('./completion.ts')).completionCommand },
  shell: { group: 'help', load: async () => (await import('./shell.ts')).shellCommand },
  version: { group: 'help', load: async () => (await import('./version.ts')).versionCommand },
} as const satisfies Readonly<Record<string, CommandRow>>;

export type CommandName = keyof typeof commands;

export const commandNames = Object.keys(commands) as readonly CommandName[];

export function isCommandName(name: string): name is CommandName {
  return Object.hasOwn(commands, name);
}
