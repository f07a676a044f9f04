import { defineCommand } from '../../cli/command.ts';
import { flag, lasting, repeated, text, withCompletion } from '../../cli/params.ts';
import { files } from '../../cli/completes.ts';
import { withModeFlags } from '../../commands/shared/mode-options.ts';
import { programArgument, serveOptions } from './serve-options.ts';
import { startOptions } from '../../commands/clusters/up-options.ts';
import { predictCluster, readCheckOptions } from './stale-read-options.ts';

const runOptions = {
  ...serveOptions,
  'leave-up': flag('leave the cluster running if the command fails'),
  report: repeated(withCompletion(files, text('FILE', 'write an HTML report, as `replab report` does'))),
  timeout: lasting(
    'timeout for the setup, for the startup of --serve, and for the command (default: 60s for the startup, else none)',
  ),
};

export const runProgramCommand = defineCommand({
  name: 'run',
  summary: 'run your tests against a temporary replicated cluster',
  notes: [
    "The command gets DATABASE_URL (or REDIS_URL, ETCD_ENDPOINTS, COUCHDB_URL), REPLICA_URL and the environment variables of the engine's own client. REPLAB_CLUSTER is set too, so a test can call `replab kill @leader` or any other command.",
    'With --with redis, it also gets REDIS_URL, REDIS_REPLICA_URL and REPLAB_REDIS_CLUSTER: see `replab help two-stores`.',
    'If the command fails, replab exits with its exit code. Otherwise it exits with 1 after a stale read or a crash of the server of --serve, and with 2 (not decided) if a trap never fired or nothing used the cluster.',
    'With --lag on PostgreSQL, MySQL or MariaDB, replab checks whether a read on a replica missed an earlier write of the program: see `replab help stale-reads`.',
    'A summary of faults and connections goes to standard error. With --json, it is the last line of standard output.',
    '`replab help testing` goes from a failing test to its fix. `replab help running` explains the environment variables, signals and replab.yaml.',
  ],
  args: { command: programArgument },
  takesModeOptions: true,
  readsOptionsFile: true,
  options: withModeFlags({ ...startOptions, ...runOptions, ...readCheckOptions }),
  mainOptions: ['engine', 'with', 'init', 'setup', 'env', 'lag', 'check', 'leave-up'],
  examples: [
    { run: 'replab run -- replab put x 1', does: 'run a program on three built-in nodes' },
    {
      run: `replab run --engine postgres --lag 1s -- psql -c 'select 1'`,
      does: 'run it on PostgreSQL, with one second of replication lag',
    },
    {
      run: `replab run --report run.html -- sh -c 'replab kill @leader && replab failover'`,
      does: 'let the program break its cluster, and write an HTML report',
    },
  ],
  endless: () => true,
  removesCluster: () => true,
  unwindMs: 8000,
  async run(context, { args: { command }, options }) {
    const { readProgram } = await import('../program/tested-program.ts');
    const program = await readProgram(context, 'run', command, options);
    const { runOnNewCluster } = await import('../run/run-on-cluster.ts');
    return runOnNewCluster(context, program, options, predictCluster(context, options));
  },
});
