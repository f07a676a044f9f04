/**
 * Builds a trace from a script, for the rules that need no real data. Unlike in `play.ts`, each write commits, and the script
 * says where the snapshots are. Its lines are separated by `; `. A statement is SQL, a Redis command, or a verb of `play.ts`.
 *
 * | line | meaning |
 * | --- | --- |
 * | `X!`, `X?` | a trap takes the reply, or the request |
 * | `X & Y` | one transaction |
 * | `X -> t u` | the server reports these tables, as with a trigger |
 * | `X …` | the proxy has not seen the end of the statement |
 * | `sent X`, `done X` | only the request, or only the commit |
 * | `@`, `@X` | a snapshot, here or while X waits |
 */
import type { Commit } from '../../../../../src/model/commit.ts';
import type { Dataset } from '../../../../../src/model/dataset.ts';
import type { TraceStep } from '../../../../../src/model/trace.ts';
import { mayChangeData } from '../../../../../src/statements/effects.ts';
import type { RunFacts } from '../../../../../src/app/testing/sweep/traces/compare-before.ts';
import { markListedDeletes } from '../../../../../src/app/testing/sweep/traces/listed-deletes.ts';
import {
  locateTrap,
  type DataSnapshot,
  type TracedRun,
  type TrapSite,
} from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { traceSql } from '../../../../statements/trace.ts';
import { readCommand } from './play-redis.ts';
import { emptyData, verbs } from './play.ts';

/** A run that has lost a reply and reported success. replab has read no data. */
export const succeeded: RunFacts = { effect: 'lose-reply', hasSucceeded: true, ignore: [] };

function readStatement(
  text: string,
): Pick<Commit, 'statement' | 'tables'> & Required<Pick<Commit, 'writes'>> {
  if (/^[A-Z]/.test(text)) return readCommand(text).commit;
  const whole = text.replace(' …', '');
  const [verb = '', table = '', value = ''] = whole.split(' ');
  const short = table === 'table' ? undefined : verbs[verb]?.[0].replace('T', table);
  const sent = { ...traceSql(short ?? whole.replaceAll(/'[^']*'|\b\d+\b/g, '*')), isCut: whole !== text };
  if (short === undefined) return { statement: whole, tables: sent.tables, writes: [sent] };
  return { statement: short.replace('*', value), tables: [table], writes: [sent] };
}

const changesSchema = (line: string): boolean => /^(?:create|alter|drop) table/.test(line);

export function commitOf(line: string): Commit {
  const [texts = '', reported] = line.split(' -> ');
  const parts = texts.split(' & ').map(readStatement);
  const { statement, writes } = parts[0]!;
  return {
    ...parts[0],
    statement,
    pattern: writes[0]!.pattern,
    statements: parts.map((part) => part.statement),
    tables: changesSchema(line)
      ? []
      : (reported?.split(' ') ?? [...new Set(parts.flatMap((part) => part.tables))]),
    writes: parts.flatMap((part) => part.writes),
    ...(/^(?:EVAL|do) /.test(line) && { isOpaque: true }),
  };
}

/** `data`: what its snapshots have read. */
export function traceOf(script: string, ...data: readonly Dataset[]): TracedRun {
  const steps: TraceStep[] = [];
  const snapshots: DataSnapshot[] = [];
  for (const line of script.split('; ')) {
    const [, snapshot, only, text = '', trap] = /^(@)?(sent |done )?(.*?)([!?])?$/.exec(line)!;
    const commit = text === '' ? undefined : commitOf(text);
    if (only !== 'done ')
      for (const statement of commit?.writes ?? []) steps.push({ type: 'sent', statement });
    if (snapshot) snapshots.push({ at: steps.length, data: data[snapshots.length] ?? emptyData });
    if (!commit?.writes?.some(mayChangeData)) continue;

    if (only !== 'sent ' && trap !== '?')
      steps.push({ type: changesSchema(text) ? 'schema' : 'commit', commit });
    if (trap) steps.push({ type: 'trap', commit });
  }
  return { ...markListedDeletes(steps), snapshots, unlisted: 0, unread: [] };
}

type Run = string | TracedRun;

export function siteOf(clean: Run, trapped: Run, second = clean): TrapSite {
  const [run, ...others] = [trapped, clean, second].map((one) =>
    typeof one === 'string' ? traceOf(one) : one,
  );
  const trapAt = run!.steps.findIndex(({ type }) => type === 'trap');
  return locateTrap(run!, [others[0]!, others[1]!], run!.steps[trapAt - 1]?.type === 'commit')!;
}

/** The statement that a commit of this line has. */
export const spell = (line: string): string => commitOf(line).statement;

/** Each run begins with a write to the table `w`, whose reply the trap takes. */
export const afterTrap = (clean: string, trapped: string, second = clean) =>
  siteOf(`once w a; ${clean}`, `once w a!; ${trapped}`, `once w a; ${second}`);
