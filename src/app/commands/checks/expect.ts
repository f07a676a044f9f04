import { anyMode } from '../../../model/snapshot-shape.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { JudgedExpectation } from './expect-judge.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { defineCommand } from '../command.ts';
import { openInputs } from './expect-inputs.ts';
import { files } from '../shared/completes.ts';
import { withCompletion, duration, required, text } from '../params.ts';
import type { Style } from '../../../lib/style.ts';

export const expectCommand = defineCommand({
  name: 'expect',
  summary:
    'check a statement about the cluster: exit 0 if it is true, 1 if it is false, 2 if that is not known',
  notes: [
    'The statement is a JSONata expression about the current state of the cluster, the document of `replab status --json`. It can also use saved results: after `replab get x --save r1` there are `r1.value`, `r1.exit` and `r1.outcome`.',
    '`lost.acknowledged` counts the acknowledged writes that a new leader continued without. It is a lower bound unless `lost.complete` is true, and it is 0 only if that is certain (see `replab help lost-writes`).',
    'replab checks every field name first: a field that does not exist leads to exit 3. A comparison with a value that is not known (null) is neither true nor false. If the result depends on it, the command ends with exit 2.',
  ],
  args: { expression: required('EXPRESSION', 'a JSONata expression that is true or false') },
  options: {
    within: duration('the longest time to wait until it becomes true', 0),
    from: withCompletion(
      files,
      text('FILE', 'the output of a command with --json, used as `last`; - for standard input'),
    ),
  },
  examples: [
    { run: "replab expect '$count(leaders) = 1'", does: 'there is exactly one leader' },
    {
      run: `replab expect 'nodes[id="n3"].lag.entries = 0' --within 5s`,
      does: 'within five seconds, n3 lacks no entry',
    },
    {
      run: `replab expect '$count(nodes[role="follower"]) = 2 and divergence.state = "equal"' --within 5s`,
      does: 'there are two followers, and all nodes have the same data',
    },
    {
      run: `replab get x --json | replab expect --from - 'last.value = "1" and last.node = leaders.id'`,
      does: 'compare the output of a command with the cluster',
    },
  ],
  waitMs: ({ options }) => options.within,
  async run(context, { args: { expression }, options }) {
    const { compile, judgeExpectation: judge } = await import('./expect-judge.ts');
    const { cluster, beside } = await openInputs(context, options.from).catch((error: unknown) => {
      // A mistake in the expression is reported even if there is no cluster to ask.
      if (options.from === null) compile(expression, {}, anyMode);
      throw error;
    });
    try {
      const expectation = compile(expression, beside, cluster?.spec.mode ?? null, cluster?.kind.face.fields);
      context.progress('waiting for the expression to become true');
      const judged = await judge(expectation, cluster, options.within);
      return {
        kind: 'document',
        json: jsonOf(expression, cluster, judged),
        exit: exitOf(judged.verdict.truth),
        text: (style) => expectText(expression, judged, style),
      };
    } finally {
      cluster?.close();
    }
  },
});

function jsonOf(
  expression: string,
  cluster: ClusterConnection | null,
  { verdict, ...looked }: JudgedExpectation,
) {
  const { truth: value, operands, unknown } = verdict;
  return {
    schema: 'replab.expect/1',
    cluster: cluster?.name ?? null,
    expression,
    value,
    operands,
    unknown,
    ...looked,
  };
}

function exitOf(truth: boolean | null): ExitCode {
  return truth === null ? exitCodes.inconclusive : truth ? exitCodes.ok : exitCodes.violated;
}

function expectText(expression: string, { verdict, waitedMs }: JudgedExpectation, style: Style): string {
  const { truth, operands, unknown } = verdict;
  const said = truth === null ? style.caution('not known') : truth ? style.good('true') : style.bad('false');
  const head = `${said}  ${expression}  ${style.dim(`after ${formatDuration(waitedMs)}`)}`;
  const seen = operands.map((one) => `  ${one.text} = ${JSON.stringify(one.value)}`);
  return [head, ...seen, ...(unknown === null ? [] : [`  ${unknown}`])].join('\n');
}
