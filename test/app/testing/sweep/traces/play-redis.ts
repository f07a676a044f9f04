import type { Dataset } from '../../../../../src/model/dataset.ts';
import type { TraceStep } from '../../../../../src/model/trace.ts';
import { markListedDeletes } from '../../../../../src/app/testing/sweep/traces/listed-deletes.ts';
import { SnapshotPlan } from '../../../../../src/app/testing/sweep/traces/snapshot-plan.ts';
import type { TracedRun } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { ScriptNames } from '../../../../../src/wire/resp/script-names.ts';
import { describeWrite, spellCommands } from '../../../../../src/wire/resp/statement.ts';
import { traceCommand } from '../../../../../src/wire/resp/trace-command.ts';
import { text } from '../datasets/builders.ts';
import { emptyData } from './play.ts';

const effects: Record<string, (old: string[], value: string) => string[]> = {
  SET: (_, value) => [value],
  INCR: ([old]) => [String(Number(old ?? 0) + 1)],
  ZADD: (old, value) => [...new Set([...old, value])],
  ZREM: (old, value) => old.filter((one) => one !== value),
  BZPOPMIN: (old) => old.slice(1),
  DEL: () => [],
  FLUSHDB: () => [],
};

export function readCommand(line: string) {
  const [name = '', ...args] = line.replace(/[!?]$/, '').split(' ');
  const isBlocking = name === 'BZPOPMIN';
  const command = { name, args, argCount: args.length, isOpaque: name === 'EVAL', isBlocking };
  const { statement, pattern } = describeWrite(command, new ScriptNames(String));
  const sent = traceCommand(command, pattern, ['GET', 'KEYS'].includes(name) ? 'read' : undefined);
  const commit = {
    statement,
    pattern,
    statements: [statement],
    spelledWrites: spellCommands([command]),
    tables: [],
    writes: [sent],
    isBlocking,
  };
  return { line, name, key: args[0] ?? '', value: args.at(-1) ?? '', sent, commit };
}

/** For `playTrap`: plays a script such as `INCR n!, SET a 1 & DEL b`. With `&`, both are sent before the first commits. */
export function playRedis(script: string, clean?: readonly TracedRun[]) {
  const keys = new Map<string, string[]>();
  const read = (): Dataset => ({
    ...emptyData,
    keys: [...keys].flatMap(([name, values]) => (values.length > 0 ? text(name, values.join()) : [])),
  });
  const plan = new SnapshotPlan(emptyData, clean);
  // Without a mark, the trap has fired in another store.
  if (clean !== undefined && !/[!?]/.test(script)) plan.followAll();
  const steps: TraceStep[] = [];
  const note = (step: TraceStep) => steps.push(step) && plan.follow([step]) && plan.add(read());
  for (const together of script.split(', ')) {
    const commands = together.split(' & ').map(readCommand);
    for (const { sent } of commands) note({ type: 'sent', statement: sent });
    for (const { line, name, key, value, commit } of commands) {
      if (name !== 'GET' && !line.endsWith('?')) {
        if (name === 'FLUSHDB') keys.clear();
        keys.set(key, effects[name]!(keys.get(key) ?? [], value));
        note({ type: 'commit', commit });
      }
      if (/[!?]$/.test(line)) note({ type: 'trap', commit });
    }
  }
  return {
    ...markListedDeletes(steps),
    snapshots: plan.snapshots,
    unlisted: 0,
    unread: [],
    end: read(),
    wiped: [],
  };
}
