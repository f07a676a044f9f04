import type { CommandRow } from '../cli/application.ts';

interface ClusterCommandRow extends CommandRow {
  /**
   * What the screen of a lab shows of the output. `silent`: nothing, because it repeats the command line or the picture.
   * `report`: all of it, because a reader runs the command for it. If absent, the output is a short answer.
   */
  readonly inLab?: 'silent' | 'report';
}

/** The commands on a cluster. Each help group has the folder of its name, and `network` and `machine` share `faults/`. */
export const clusterCommands: Readonly<Record<string, ClusterCommandRow>> = {
  up: { group: 'clusters', inLab: 'silent', load: async () => (await import('./clusters/up.ts')).upCommand },
  attach: { group: 'clusters', load: async () => (await import('./clusters/attach.ts')).attachCommand },
  down: {
    group: 'clusters',
    inLab: 'silent',
    load: async () => (await import('./clusters/down.ts')).downCommand,
  },
  reset: {
    group: 'clusters',
    inLab: 'silent',
    load: async () => (await import('./clusters/reset.ts')).resetCommand,
  },
  ls: { group: 'clusters', load: async () => (await import('./clusters/ls.ts')).lsCommand },
  url: { group: 'clusters', load: async () => (await import('./clusters/url.ts')).urlCommand },
  env: { group: 'clusters', load: async () => (await import('./clusters/env.ts')).envCommand },
  status: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/status.ts')).statusCommand,
  },
  report: { group: 'status', load: async () => (await import('./status/report.ts')).reportCommand },
  events: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/events.ts')).eventsCommand,
  },
  logs: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/logs.ts')).logsCommand,
  },
  log: { group: 'status', inLab: 'report', load: async () => (await import('./status/log.ts')).logCommand },
  lost: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/lost.ts')).lostCommand,
  },
  diff: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/diff.ts')).diffCommand,
  },
  checkpoint: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/checkpoint.ts')).checkpointCommand,
  },
  conflicts: {
    group: 'status',
    inLab: 'report',
    load: async () => (await import('./status/conflicts.ts')).conflictsCommand,
  },
  put: { group: 'data', load: async () => (await import('./data/put.ts')).putCommand },
  get: { group: 'data', load: async () => (await import('./data/get.ts')).getCommand },
  del: { group: 'data', load: async () => (await import('./data/del.ts')).delCommand },
  incr: { group: 'data', load: async () => (await import('./data/incr.ts')).incrCommand },
  cas: { group: 'data', load: async () => (await import('./data/cas.ts')).casCommand },
  sql: { group: 'data', inLab: 'report', load: async () => (await import('./data/sql.ts')).sqlCommand },
  edit: { group: 'data', load: async () => (await import('./data/edit.ts')).editCommand },
  hints: { group: 'data', inLab: 'report', load: async () => (await import('./data/hints.ts')).hintsCommand },
  repair: { group: 'data', load: async () => (await import('./data/repair.ts')).repairCommand },
  ring: { group: 'data', inLab: 'report', load: async () => (await import('./data/ring.ts')).ringCommand },
  sink: { group: 'data', load: async () => (await import('./data/sink.ts')).sinkCommand },
  token: { group: 'data', load: async () => (await import('./data/token.ts')).tokenCommand },
  node: { group: 'nodes', load: async () => (await import('./nodes/node.ts')).nodeCommand },
  kill: { group: 'nodes', inLab: 'silent', load: async () => (await import('./nodes/kill.ts')).killCommand },
  stop: { group: 'nodes', inLab: 'silent', load: async () => (await import('./nodes/stop.ts')).stopCommand },
  start: {
    group: 'nodes',
    inLab: 'silent',
    load: async () => (await import('./nodes/start.ts')).startCommand,
  },
  restart: { group: 'nodes', load: async () => (await import('./nodes/restart.ts')).restartCommand },
  pause: {
    group: 'nodes',
    inLab: 'silent',
    load: async () => (await import('./nodes/pause.ts')).pauseCommand,
  },
  resume: {
    group: 'nodes',
    inLab: 'silent',
    load: async () => (await import('./nodes/resume.ts')).resumeCommand,
  },
  skip: { group: 'nodes', load: async () => (await import('./nodes/skip.ts')).skipCommand },
  offline: { group: 'nodes', load: async () => (await import('./nodes/offline.ts')).offlineCommand },
  online: { group: 'nodes', load: async () => (await import('./nodes/online.ts')).onlineCommand },
  partition: {
    group: 'network',
    inLab: 'silent',
    load: async () => (await import('./faults/partition.ts')).partitionCommand,
  },
  cut: { group: 'network', inLab: 'silent', load: async () => (await import('./faults/cut.ts')).cutCommand },
  isolate: {
    group: 'network',
    inLab: 'silent',
    load: async () => (await import('./faults/isolate.ts')).isolateCommand,
  },
  link: {
    group: 'network',
    inLab: 'silent',
    load: async () => (await import('./faults/link.ts')).linkCommand,
  },
  lag: { group: 'network', inLab: 'silent', load: async () => (await import('./faults/lag.ts')).lagCommand },
  trap: {
    group: 'network',
    inLab: 'silent',
    load: async () => (await import('./faults/trap.ts')).trapCommand,
  },
  heal: { group: 'network', load: async () => (await import('./faults/heal.ts')).healCommand },
  faults: {
    group: 'network',
    inLab: 'report',
    load: async () => (await import('./faults/faults.ts')).faultsCommand,
  },
  skew: {
    group: 'machine',
    inLab: 'silent',
    load: async () => (await import('./faults/skew.ts')).skewCommand,
  },
  limit: {
    group: 'machine',
    inLab: 'silent',
    load: async () => (await import('./faults/limit.ts')).limitCommand,
  },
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
  set: {
    group: 'leadership',
    inLab: 'silent',
    load: async () => (await import('./leadership/set.ts')).setCommand,
  },
  expect: { group: 'checks', load: async () => (await import('./checks/expect.ts')).expectCommand },
  'expect-exit': {
    group: 'checks',
    load: async () => (await import('./checks/expect-exit.ts')).expectExitCommand,
  },
  wait: { group: 'checks', load: async () => (await import('./checks/wait.ts')).waitCommand },
  load: {
    group: 'checks',
    inLab: 'report',
    load: async () => (await import('./checks/load.ts')).loadCommand,
  },
  check: {
    group: 'checks',
    inLab: 'report',
    load: async () => (await import('./checks/check.ts')).checkCommand,
  },
  chaos: {
    group: 'checks',
    inLab: 'report',
    load: async () => (await import('./checks/chaos.ts')).chaosCommand,
  },
  pbs: { group: 'checks', inLab: 'report', load: async () => (await import('./checks/pbs.ts')).pbsCommand },
  sim: { group: 'checks', inLab: 'report', load: async () => (await import('./checks/sim.ts')).simCommand },
  modes: { group: 'about', load: async () => (await import('./about/modes.ts')).modesCommand },
  engines: { group: 'about', load: async () => (await import('./about/engines.ts')).enginesCommand },
  errors: { group: 'about', load: async () => (await import('./about/errors.ts')).errorsCommand },
  doctor: { group: 'about', load: async () => (await import('./about/doctor.ts')).doctorCommand },
  completion: { group: 'about', load: async () => (await import('./about/completion.ts')).completionCommand },
  shell: { group: 'about', load: async () => (await import('./about/shell.ts')).shellCommand },
  version: { group: 'about', load: async () => (await import('./about/version.ts')).versionCommand },
};
