import type { Dataset } from '../../../../../src/model/dataset.ts';
import { traceSql } from '../../../../statements/trace.ts';
import type { TraceStep } from '../../../../../src/model/trace.ts';
import type { ErasedWrite } from '../../../../../src/app/testing/sweep/traces/erased-writes.ts';
import { markListedDeletes } from '../../../../../src/app/testing/sweep/traces/listed-deletes.ts';
import { SnapshotPlan } from '../../../../../src/app/testing/sweep/traces/snapshot-plan.ts';
import { locateTrap, type TracedRun } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';

/** Each verb has the SQL for a table, and its effect on the rows. */
export const verbs: Record<string, readonly [string, (rows: string[], value: string) => string[]]> = {
  add: ['insert into T values (*)', (rows, value) => [...rows, value]],
  put: [
    'insert into T values (*) on conflict do update set v = *',
    (rows, value) => [...new Set([...rows, value])],
  ],
  copy: ['insert into T select distinct v from t', (rows, value) => [...rows, value]],
  incr: ['update T set v = v + *', ([old]) => [String(Number(old ?? 0) + 1)]],
  set: ['update T set v = *', (_, value) => [value]],
  mark: ['update T set other = *', (rows) => rows],
  flip: ['update T set v = case when v then false else true end', ([old]) => [String(old !== 'true')]],
  sell: ['update T set v = null where sku = *', (rows) => rows],
  clear: ['delete from T', () => []],
  claim: ['update T set v = * where id = (select id for update skip locked)', (_, value) => [value]],
  wipe: ['truncate T', () => []],
  del: ['delete from T where id = *', (rows) => rows.slice(1)],
  once: ['insert into T values (*) on conflict do nothing', (rows, value) => [...new Set([...rows, value])]],
  drop: ['delete from T where v = *', (rows, value) => rows.filter((one) => one !== value)],
  call: ['select clean_up()', () => []],
  list: ['select v from T', (rows) => rows],
  get: ['select v from T where id = *', (rows) => rows],
};

export const toData = (all: ReadonlyMap<string, readonly string[]>): Dataset => ({
  readAtMs: 0,
  keys: [],
  unread: [],
  tables: Array.from(all, ([name, rows]) => ({
    name,
    columns: ['v'],
    key: [],
    serial: [],
    references: [],
    rows: rows.map((one) => [one]),
  })),
});
export const emptyData = toData(new Map());

/** Plays a script such as `add t a!, add t a, wipe t`. A `!` loses the reply, and a `?` the request. */
function playSql(script: string, clean?: readonly TracedRun[]) {
  const tables = new Map<string, string[]>();
  const plan = new SnapshotPlan(emptyData, clean);
  const wiped: string[] = [];
  const steps: TraceStep[] = [];
  const note = (step: TraceStep) => steps.push(step) && plan.follow([step]) && plan.add(toData(tables));
  for (const line of script.split(', ')) {
    const [verb = '', table = '', value = ''] = line.split(/[ !?]/);
    const [sql, apply] = verbs[verb]!;
    const sent = traceSql(sql.replace('T', table));
    const statement = sent.pattern.replace('*', value);
    const commit = {
      statement,
      pattern: sent.pattern,
      statements: [statement],
      tables: [table],
      writes: [sent],
    };
    const rows = tables.get(table) ?? [];
    if (/wipe|clear/.test(verb)) wiped.push(rows.toSorted().join());
    note({ type: 'sent', statement: sent });
    const isIdle = /get|list|del|clear|drop|once/.test(verb) && apply(rows, value).length === rows.length;
    if (!isIdle && !line.endsWith('?')) {
      tables.set(table, apply(rows, value));
      note({ type: 'commit', commit });
    }
    if (/[!?]$/.test(line)) note({ type: 'trap', commit });
  }
  return {
    ...markListedDeletes(steps),
    snapshots: plan.snapshots,
    unlisted: 0,
    unread: [],
    end: toData(tables),
    wiped,
  };
}

export function playTrap(
  clean: string,
  trapped: string,
  { hasLooks = true, secondClean = clean, play = playSql } = {},
) {
  const played = [play(clean), play(secondClean)] as const;
  const run = { ...play(trapped, played), ...(!hasLooks && { snapshots: [] }) };
  const effect = trapped.includes('!') ? 'lose-reply' : 'lose-request';
  const site = locateTrap(run, played, effect === 'lose-reply')!;
  return {
    site,
    clean: played,
    wipesOtherRows: run.wiped.join('|') !== played[0].wiped.join('|'),
    facts: { effect, hasSucceeded: true, ignore: [], start: emptyData, end: run.end } as const,
  };
}

export const summarize = (all: readonly ErasedWrite[]) =>
  all
    .flatMap(({ verdict, needsStrict }) => (verdict === 'equal' ? [] : needsStrict ? 'doubt' : verdict))
    .join();
