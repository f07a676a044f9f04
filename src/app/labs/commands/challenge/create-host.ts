import { createChoiceRng } from '../../../../lib/choice-rng.ts';
import { formatLog } from '../../challenges/evidence.ts';
import type { ChallengeHost } from '../../challenges/host.ts';
import { withOwnCluster } from '../../../commands/checks/own-cluster.ts';
import type { Context } from '../../../cli/command.ts';
import { withCluster } from '../../../commands/shared/with-cluster.ts';

/** The learner waits for the page, so it has at most so many operations, and as many messages. */
const maxDrawn = 20_000;

/** `program` is a shell command. */
export function createChallengeHost(
  outer: Context,
  program: string,
  seed: number,
  printsLogs: boolean,
): ChallengeHost {
  const context = { ...outer, rng: createChoiceRng(seed) };
  return {
    ...context,
    seed,
    withNodes: (count, use) =>
      withOwnCluster(context, {
        prefix: 'challenge',
        options: { program, nodes: String(count) },
        use(own) {
          // The load records its end also after an interruption, so the connection must stay open.
          const { signal: _, ...uninterrupted } = own;
          return withCluster(uninterrupted, (cluster) =>
            use(cluster).finally(() => {
              if (printsLogs)
                for (const node of cluster.spec.nodes) context.announce(formatLog(cluster.dir, node));
            }),
          );
        },
      }),
    async writePage(dir, file, verdict) {
      const { openRun } = await import('../../../commands/shared/find-run.ts');
      const { describeChallengeRun } = await import('../../../report/challenge-run.ts');
      const { writeReportFile } = await import('../../../commands/shared/report-file.ts');
      context.progress('drawing the page');
      const run = await describeChallengeRun({ ...openRun({ dir, load: null }), maxDrawn }, verdict);
      await writeReportFile('challenge', file, [run], null, context.signal);
    },
  };
}
