import { anyMode } from '../../../model/snapshot-shape.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { JudgedExpectation } from './expect-judge.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { defineCommand } from '../../cli/command.ts';
import { openInputs } from './expect-inputs.ts';
import { files } from '../../cli/completes.ts';
import { withCompletion, duration, required, text } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';

export const expectCommand = defineCommand({
  name: 'expect',
  summary: "assert a condition on the cluster's state",
  notes: [
    'The assertion is a JSONata expression over the output of `replab status --json`. It can also use saved results: after `replab get x --save r1`, use `r1.value`, `r1.exit` and `r1.outcome`.',
    '`lost.acknowledged` counts the acknowledged writes lost in a leader change. It is a lower bound unless `lost.complete` is true, and it is 0 only if that is certain (see `replab help lost-writes`).',
    'If a running node has missed its probe and could change the result, the command waits for it, and exits with 2 after --timeout. It waits for a node with `disk slow` only for one commit, and then warns that its fields are null.',
    'The command exits with 0 if the assertion is true, 1 if it is false, 2 if it depends on a comparison with an unknown (null) value, 3 if it uses a field that does not exist, and 4 if it names a node, fault, region or shard that the cluster never had. If `get` has found no key, `last.value = "1"` is false.',
  ],
  args: { expression: required('EXPRESSION', 'a Boolean JSONata expression') },
  options: {
    within: duration('the longest time to wait for it to be true', 0),
    from: withCompletion(
      files,
      text('FILE', "read a command's --json output as `last`; - for standard input"),
    ),
  },
  examples: [
    { run: "replab expect '$count(leaders) = 1'", does: 'there is exactly one leader' },
    {
      run: `replab expect 'nodes[id="n3"].lag.entries = 0' --within 5s`,
      does: 'n3 catches up within five seconds',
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
    const endMs = performance.now() + context.timeoutMs;
    const { compile, judgeExpectation: judge } = await import('./expect-judge.ts');
    const { cluster, beside } = await openInputs(context, options.from).catch((error: unknown) => {
      // A mistake in the expression is reported even if there is no cluster to ask.
      if (options.from === null) compile(expression, {}, anyMode);
      throw error;
    });
    try {
      const expectation = compile(
        expression,
        beside,
        cluster?.spec.mode ?? null,
        cluster?.kind.descriptor.fields,
      );
      context.progress('waiting for the expression to become true');
      const judged = await judge(expectation, cluster, options.within, endMs);
      for (const id of judged.slowed)
        context.warn(`${id} has a slow disk and has not answered, so its fields count as null.`);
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
