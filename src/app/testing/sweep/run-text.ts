/** The sentences about one result, for the report and for JUnit. */
import { count, joinWithAnd } from '../../../lib/text.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import { titleStore } from '../stores/store-names.ts';
import { toLossEffect, type Target } from './plan.ts';
import { labelRun, type TrappedRun } from './result.ts';

const shownTables = 12;

/** Such as `commit 3`, or `Redis commit 3` if there are two stores. */
export function nameCommit({ store, number }: Target): string {
  return `${store === undefined ? '' : `${titleStore(store)} `}commit ${number}`;
}

export function nameRun({ target, statement }: Pick<TrappedRun, 'target' | 'statement'>): string {
  return `${nameCommit(target)} of ${target.total}, ${target.trap.effect}: ${shortenStatement(statement)}`;
}

export function labelWithCrash(run: TrappedRun): string {
  return labelRun(run) + (run.program.crash === undefined ? '' : ' (server crashed)');
}

/** The lines that lead to the place in the program. */
export function describeOrigin(run: TrappedRun): readonly string[] {
  const shown = shortenStatement(run.statement);
  const values = run.parameters.map((value, at) => `$${at + 1} = ${shortenStatement(value, 40)}`);
  return [
    ...(values.length === 0 ? [] : [`with ${values.join(', ')}`]),
    ...run.callers
      .filter((caller) => !shown.includes(caller))
      .map((caller) => `from ${shortenStatement(caller, 200)}`),
    ...describeTables(run),
    ...(run.target.isStartup === true ? ["during the server's startup"] : []),
  ];
}

/** One statement stands for a whole transaction, and a call of a function names no table at all. */
export function describeTables({
  statement,
  tables,
}: Pick<TrappedRun, 'statement' | 'tables'>): readonly string[] {
  const words = new Set(
    shortenStatement(statement)
      .toLowerCase()
      .match(/[\p{L}\d_$]+/gu),
  );
  if (tables.every((name) => words.has(name.split('.').at(-1)!.toLowerCase()))) return [];
  const rest = tables.length > shownTables ? [`${tables.length - shownTables} more`] : [];
  return [`the commit writes to ${joinWithAnd([...tables.slice(0, shownTables), ...rest])}`];
}

/** Says when the trap has this outcome, if other variants have another. */
export function describeVariants(
  { target, variants }: TrappedRun,
  all: readonly TrappedRun[],
): readonly string[] {
  const others = all
    .filter((run) => run.target === target && run.variants !== variants)
    .flatMap((run) => run.variants);
  if (others.length === 0) return [];
  const hasPipeline = [...variants, ...others].some(({ pipeline }) => pipeline);
  return Array.from(
    Map.groupBy(variants, ({ pipeline }) => pipeline),
    ([pipeline, some]) => {
      const loss = pipeline
        ? 'the whole pipeline runs and no reply comes'
        : 'the pipeline stops at this commit';
      return `when ${[...(hasPipeline ? [loss] : []), ...(some.length === 1 ? [`the connection ends with a ${some[0]!.ending}`] : [])].join(', and ')}`;
    },
  );
}

export function listDetails(
  { verdict, target, details, omitted = 0 }: TrappedRun,
  max = details.length,
): readonly string[] {
  const more = omitted + Math.max(0, details.length - max);
  // After a lost reply, the named write itself has committed.
  const which = toLossEffect(target.trap.effect) === 'lose-reply' ? 'a write' : 'the write';
  return [
    ...(verdict === 'absent' ? [`the program reported success, but ${which} is absent`] : []),
    ...details.slice(0, max),
    ...(more > 0 ? [`and ${count(more, 'more difference')}`] : []),
  ];
}
