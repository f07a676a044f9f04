import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { parseFault } from '../../../faults/faults.ts';
import { maxTrapNth } from '../../../faults/trap.ts';
import { advise } from '../../../lib/advice.ts';
import { trapEffects } from '../../../model/commit.ts';
import { trapEffectSummaries } from '../../../model/trap-words.ts';
import { defineCommand } from '../command.ts';
import { integerOr, requiredChoice, text } from '../params.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { forOption, injectFault } from './fault-command.ts';

export const trapCommand = defineCommand({
  name: 'trap',
  summary: "lose a program's next commit, or the reply to it",
  notes: [
    `Effects:\n${trapEffects.map((effect) => `  ${effect}\n      ${trapEffectSummaries[effect]}`).join('\n')}`,
    'A trap fires once. It counts the writes that commit, on all connections of your programs together. Reads, failed writes and the commands of replab do not count, except a command with --as-app.',
    'A PATTERN is a part of a statement, in which * stands for any text, or on PostgreSQL the name of a table. Letter case does not count.',
    '`replab faults` names the statement that a trap hit, and `replab heal` removes the trap. Traps work on PostgreSQL, Redis and the built-in nodes. `replab help traps` has the details.',
  ],
  args: { effect: requiredChoice('EFFECT', trapEffects.join(', '), trapEffects) },
  options: {
    nth: integerOr('fire at the Nth commit from now', 1, maxTrapNth, 1),
    match: text('PATTERN', 'count only commits with such a statement or table'),
    ...forOption,
  },
  look: () => ['faults'],
  examples: [
    { run: 'replab trap lose-reply', does: 'the next write commits, but its client gets an error' },
    { run: "replab trap lose-request --match 'insert into orders'", does: 'the next order never commits' },
    { run: 'replab trap hang --nth 3', does: 'the third write commits, and its client waits for ever' },
  ],
  run(context, { args: { effect }, options: { nth, match, for: forMs } }) {
    const words = [effect, '--nth', String(nth), ...(match === null ? [] : ['--match', match])];
    const fault = parseFault('trap', words, []);
    if (typeof fault === 'string') throw usageError('trap', `${fault}.`);
    const commit = match === null ? 'commit' : 'matching commit';
    const does = (): string =>
      `it waits for ${nth === 1 ? `the next ${commit}` : `${commit} ${nth}`} of a program`;
    return withCluster(context, async (cluster) => {
      try {
        const result = await injectFault(cluster, { fault, forMs, does });
        return { ...result, next: [advise('faults', cluster.name), ...result.next!.slice(1)] };
      } catch (error) {
        // The trap has parsed here, so only a supervisor that knows no traps can find it invalid.
        if (!(error instanceof ReplabError) || error.code !== 'bad-fault') throw error;
        throw new ReplabError('unsupported', {
          detail: `an older replab, which has no traps, has started the cluster ${cluster.name}`,
          advice: `Start it again: \`replab down -c ${cluster.name} --keep\`, then \`replab up -c ${cluster.name}\`.`,
        });
      }
    });
  },
});
