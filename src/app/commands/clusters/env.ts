import { usageError } from '../../../cluster/control/errors/errors.ts';
import { summarizeClusters } from '../../../cluster/state/attach.ts';
import { quoteLiterally } from '../../../lib/shell-words.ts';
import { nameSecondCluster, withOption } from './second-store.ts';
import { defineCommand } from '../../cli/command.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { buildProgramEnv } from './program-env.ts';
import { startOptions } from './up-options.ts';

export const envCommand = defineCommand({
  name: 'env',
  summary: 'print the environment variables for connecting to the cluster',
  notes: [
    'These are the variables that `replab run` sets, including the password. `eval "$(replab env)"` sets them in your shell.',
  ],
  args: {},
  readsOptionsFile: true,
  options: {
    env: startOptions.env,
    with: {
      ...withOption,
      summary:
        'also print the variables of the second store, the cluster NAME-redis; `none` overrides replab.yaml',
    },
    file: startOptions.file,
  },
  examples: [
    { run: 'replab env', does: 'print the variables in shell syntax' },
    { run: 'replab env --env READ_URL=replicas', does: 'also set READ_URL to the read replica URL' },
  ],
  run: (context, { options }) =>
    withCluster(context, async (cluster) => {
      const second =
        options.with === null ? undefined : requireSecondCluster(context.root, cluster.name, options.with);
      const variables = await buildProgramEnv(context, cluster, options.env, second);
      const lines = Object.entries(variables).map(([name, value]) =>
        value === null ? `unset ${name}` : `export ${name}=${quoteLiterally(value)}`,
      );
      return {
        kind: 'document',
        json: { schema: 'replab.env/1', cluster: cluster.name, variables },
        text: () => lines.join('\n'),
      };
    }),
});

/** Without REDIS_URL, a program would connect to its usual Redis. */
function requireSecondCluster(root: string, main: string, engine: string): string {
  const second = nameSecondCluster(main);
  if (summarizeClusters(root).some(({ name, state }) => name === second && state === 'up')) return second;
  throw usageError(
    'env',
    `--with needs the cluster ${second}. Start it with \`replab up -c ${second} --engine ${engine} --file none\`, or pass \`--with none\`.`,
  );
}
