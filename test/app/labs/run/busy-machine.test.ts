import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { plain } from '../../../../src/lib/style.ts';
import type { LabAid } from '../../../../src/app/labs/aid.ts';
import { meterMachine, type MachineReading } from '../../../../src/app/labs/run/busy-machine.ts';
import { junitOf } from '../../../../src/app/labs/output/junit.ts';
import type { RunSettings } from '../../../../src/app/labs/run/lab-run.ts';
import { annotationsOf } from '../../../../src/app/labs/labs.ts';
import { readLab } from '../../../../src/app/labs/parse/read-lab.ts';
import { stepText } from '../../../../src/app/labs/output/report-text.ts';
import { runLab, type LabResult } from '../../../../src/app/labs/run/run-lab.ts';
import { stepLab } from '../../../../src/app/labs/player/step-lab.ts';
import { tapOf } from '../../../../src/app/labs/output/tap.ts';
import { tempDir } from '../../../support/until.ts';

const lab = readLab(
  'one',
  'one.md',
  [
    '---\ntitle: A lab of a test\nminutes: 1\n---',
    '```replab weak\nup\nload set --save fast\nput a 1\nput b 1\nexpect fast.ok --within 1s\nexpect leaders\n```',
    '```replab fix\nheal\n```',
    '```replab\nexpect nodes\n```',
  ].join('\n\n'),
);
const quiet: MachineReading = { load: 3.9, cores: 2, stallMs: 299 };

/** A run without a cluster, in which the command `failing` fails, and the machine is quiet except as `during` says. */
function script(failing: string, during: Readonly<Record<string, Partial<MachineReading>>>): RunSettings {
  let line = '';
  return {
    root: tempDir(),
    seed: 1,
    again: '',
    meter: () => () => ({ ...quiet, ...during[line] }),
    invoke(words) {
      line = words.slice(4, 6).join(' ');
      return Promise.resolve({ exit: line === failing ? 1 : 0, out: '', err: '', document: null });
    },
  };
}

function run(settings: RunSettings, withoutFix = false): Promise<LabResult> {
  return runLab(lab, { ...settings, withoutFix, keep: false, signal: new AbortController().signal });
}

describe('a check that fails', () => {
  test.for([
    ['expect fast.ok', { load: 4 }, 'busy: its load was 4 on 2 cores.'],
    ['put b', { stallMs: 300 }, 'busy or asleep: replab stood still for 300ms.'],
    [
      'load set',
      { load: 21, stallMs: 1500 },
      'busy: its load was 21 on 2 cores, and replab stood still for 1.5s.',
    ],
  ] as const)('says that the machine was busy during `%s`', async ([line, reading, text]) => {
    const { verdict, steps } = await run(script('expect fast.ok', { [line]: reading }));
    expect(verdict).toBe('failed');
    expect(steps.flatMap(({ busy }) => busy ?? [])).toEqual([
      expect.stringContaining(`This machine was ${text}`),
    ]);
  });

  test.for([
    ['the machine was quiet', {}],
    ['it was busy only during a command that the check does not use', { 'put a': { load: 30 } }],
  ] as const)('says nothing if %s', async ([, during]) => {
    const { steps } = await run(script('expect fast.ok', during));
    expect(steps.at(-1)).toMatchObject({ verdict: 'failed' });
    expect(steps.at(-1)).not.toHaveProperty('busy');
  });

  test.for([
    ['kill n2\nexpect false', false],
    ['get x\nexpect last.found', false],
    ['get x --read n2\nexpect last.found', true],
    ['expect leaders', true],
  ] as const)('blames time only if it can be the cause: %j, %s', async ([lines, isBlamed]) => {
    const failing = lines.split('\n').at(-1);
    const settings = {
      ...script(failing, { [failing]: { load: 30 } }),
      signal: new AbortController().signal,
    };
    const { steps } = await runLab(readLab('s', 's', `up\nput x 1\n${lines}`), settings);
    expect([steps.at(-1).verdict, 'busy' in steps.at(-1)]).toEqual(['failed', isBlamed]);
  });

  test('says nothing if the fix before it was left out', async () => {
    const busyOf = async (failing: string): Promise<string | undefined> =>
      (await run(script(failing, { [failing]: { load: 30 } }), true)).steps.at(-1)!.busy;
    expect(await busyOf('expect nodes')).toBeUndefined();
    expect(await busyOf('expect leaders')).toContain('was busy');
  });

  test('says so in every report', async () => {
    const result = await run(script('expect leaders', { 'expect leaders': { load: 30 } }));
    const reports = [stepText(lab, result.steps.at(-1)!, plain), tapOf(result, 1), junitOf([result])];
    for (const report of [...reports, annotationsOf(result).join('\n')])
      expect(report).toContain('its load was 30 on 2 cores');
  });
});

describe('lab step, after a failure', () => {
  /** The reader types `own` after `up`, and otherwise presses Enter. */
  async function step(settings: RunSettings, own: readonly string[] = []): Promise<string> {
    const lines = ['', ...own, '', '', '', '', ''];
    const typed = { isTerminal: false, next: () => Promise.resolve(lines.shift() ?? null), close() {} };
    const aid = { width: 200, readable: (text: string) => text, typed: () => typed } as unknown as LabAid;
    const { signal } = new AbortController();
    const texts: (string | null)[] = [];
    for await (const item of stepLab(lab, { ...settings, aid, keep: false, signal, onExit() {} }))
      texts.push(item.text(plain));
    return texts.join('\n');
  }

  test("suspects the reader's commands only if there were some, and the machine was quiet", async () => {
    expect(await step(script('expect leaders', {}), ['kill n1'])).toContain('undo one of yours');
    const untouched = await step(script('expect leaders', {}));
    const busy = await step(script('expect leaders', { 'expect leaders': { load: 30 } }), ['kill n1']);
    expect(busy).toContain('This machine was busy');
    for (const text of [untouched, busy]) {
      expect(text).toContain('Enter runs the command again');
      expect(text).not.toContain('undo one of yours');
    }
  });

  test('does not offer Enter for a check of a saved result, but the command that saves it', async () => {
    const text = await step(script('expect fast.ok', {}));
    expect(text).toMatch(/Enter alone cannot change it[^]*\nload set --save fast\n/);
    expect(text).not.toContain('Enter runs the command again');
  });
});

test.for([
  [0, 400],
  [300, 100],
] as const)(
  'the meter: a timer 400 ms late, after %i ms of own work, is a stall of %i ms',
  ([ownMs, stallMs]) => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(1000);
    const usage = vi.spyOn(process, 'threadCpuUsage').mockReturnValue({ user: 0, system: 0 });
    onTestFinished(() => void vi.restoreAllMocks());
    const end = meterMachine();
    now.mockReturnValue(1450);
    usage.mockReturnValue({ user: ownMs * 1000, system: 0 });
    expect(end().stallMs).toBe(stallMs);
  },
);
