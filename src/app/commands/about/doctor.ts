import { describeError, toReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { count } from '../../../lib/text.ts';
import type { Check, MachineFinding, Level } from './doctor/check.ts';
import { checks } from './doctor/checks.ts';
import { flag } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { advise } from '../../../lib/advice.ts';

export const doctorCommand = defineCommand({
  name: 'doctor',
  summary: 'check this machine for setup problems and leftovers of old clusters',
  notes: [
    'The command starts no cluster or server, and exits with 1 if it finds a problem. Leftovers are processes without a cluster, clusters without a supervisor, sockets without a process, and incomplete files.',
    '--fix removes only these leftovers, never node data: a cluster without a supervisor is left as after `replab down --keep`.',
    'Use --expect-clean at the end of a CI job.',
  ],
  args: {},
  options: {
    fix: flag('remove the leftovers of old clusters'),
    'expect-clean': flag('exit with 6 if there are leftovers or a running cluster'),
  },
  examples: [
    { run: 'replab doctor', does: 'check this machine' },
    { run: 'replab doctor --fix', does: 'clean up after old clusters' },
    { run: 'replab doctor --expect-clean --json', does: 'verify that a CI job has cleaned up' },
  ],
  async run(context, { options }) {
    const findings = await examine(context);
    const done = options.fix ? await removeAll(findings) : findings;
    const left = done.filter(({ level, settled }) => level === 'left' && settled === null);
    const isFit = done.every(({ level }) => level !== 'trouble');
    const isClean = left.length === 0 && done.every(({ up }) => up === undefined);
    return {
      kind: 'document',
      suggests: true,
      json: {
        schema: 'replab.doctor/1',
        fit: isFit,
        clean: isClean,
        findings: done.map(({ check, level, what, fix = null, settled, failed }) => ({
          check,
          level,
          what,
          fix,
          removed: settled === 'gone',
          kept: settled === 'kept',
          failed,
        })),
      },
      exit: exitOf(isFit, options['expect-clean'] ? isClean : left.length === 0 || !options.fix),
      text: (style) => textOf(done, options['expect-clean'], style),
      ...(left.some(({ remove }) => remove !== undefined) && !options.fix
        ? { next: [advise('doctor', null, [], { fix: true })] }
        : {}),
    };
  },
});

interface Found extends MachineFinding {
  readonly check: keyof typeof checks;
  /**
   * `gone`: the leftover was removed. `kept`: the data remain, as after `down --keep`. Null: nothing was done, or it
   * failed.
   */
  readonly settled: 'gone' | 'kept' | null;
  /** The reason why the leftover could not be removed. */
  readonly failed: string | null;
}

async function examine({ root, progress }: Context): Promise<readonly Found[]> {
  const all: Found[] = [];
  for (const [name, one] of Object.entries(checks)) {
    progress(`checking ${one.title}`);
    const check = name as keyof typeof checks;
    for (const finding of await carryOut(one, root))
      all.push({ ...finding, check, settled: null, failed: null });
  }
  return all;
}

/** If a check throws an error, the error becomes its finding. */
async function carryOut({ look }: Check, root: string): Promise<readonly MachineFinding[]> {
  try {
    return await look({ root, env: process.env });
  } catch (error) {
    const { what, why, fix } = describeError(toReplabError(error));
    return [{ level: 'trouble', what: `${what} ${why}`, fix }];
  }
}

async function removeAll(findings: readonly Found[]): Promise<readonly Found[]> {
  const all: Found[] = [];
  for (const finding of findings) {
    if (finding.remove === undefined) {
      all.push(finding);
      continue;
    }
    try {
      await finding.remove();
      all.push(
        finding.kept === undefined
          ? { ...finding, settled: 'gone' }
          : { ...finding, ...finding.kept, settled: 'kept' },
      );
    } catch (error) {
      all.push({ ...finding, failed: (error as Error).message });
    }
  }
  return all;
}

function exitOf(isFit: boolean, isClean: boolean): ExitCode {
  if (!isClean) return exitCodes.leftovers;
  return isFit ? exitCodes.ok : exitCodes.violated;
}

function textOf(findings: readonly Found[], expectClean: boolean, style: Style): string {
  const parts = Object.entries(checks).map(([name, { title }]) => {
    const own = findings.filter(({ check }) => check === name);
    return [style.bold(title), ...own.map((finding) => line(finding, style))].join('\n');
  });
  return [...parts, verdict(findings, expectClean, style)].join('\n');
}

const signs: Readonly<Record<Level | 'gone' | 'kept', readonly [string, keyof Style]>> = {
  ok: ['ok', 'good'],
  note: ['-', 'dim'],
  trouble: ['wrong', 'bad'],
  running: ['up', 'good'],
  left: ['left', 'caution'],
  gone: ['gone', 'good'],
  kept: ['kept', 'good'],
};

function line({ level, what, fix, settled, failed }: Found, style: Style): string {
  const [word, paint] = signs[settled ?? level];
  const more =
    failed === null ? (settled === 'gone' ? undefined : fix) : `It could not be removed: ${failed}.`;
  return `  ${style[paint](word.padEnd(6))}${what}${more === undefined ? '' : `\n        ${style.dim(more)}`}`;
}

/** The last line of the text. With `--expect-clean`, it gives the reason for the exit code. */
function verdict(findings: readonly Found[], expectClean: boolean, style: Style): string {
  const number = (level: Level): number =>
    findings.filter((one) => one.level === level && one.settled === null).length;
  const wrong = number('trouble') === 0 ? [] : [style.bad(count(number('trouble'), 'problem'))];
  const left = number('left') === 0 ? [] : [style.caution(count(number('left'), 'leftover'))];
  const up = findings.flatMap((one) => one.up ?? []);
  if (expectClean && left.length + up.length > 0) {
    const still = up.length === 0 ? [] : [style.caution(`${up.join(', ')} still running`)];
    return [
      ...wrong,
      `${style.bad(wrong.length > 0 ? 'not clean:' : 'Not clean:')} ${[...left, ...still].join(', ')}.`,
    ].join('; ');
  }
  const running = number('running') === 0 ? '' : `; ${count(number('running'), 'cluster')} up`;
  if (wrong.length + left.length === 0)
    return style.good(`There are no problems and no leftovers${running}.`);
  return `${[...wrong, ...left].join(', ')}${running}.`;
}
