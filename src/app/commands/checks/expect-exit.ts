import { errorFromWire, ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { tooDeep } from '../../../cluster/user-files/read.ts';
import { commandLimits } from '../../../lib/input-limits.ts';
import { describePasted, retypePasted } from '../../../lib/pasted.ts';
import { defineCommand, type Invoked } from '../../cli/command.ts';
import { completesCommandLine } from '../../cli/completes.ts';
import { isOnFullDisk } from '../../../cluster/os/full-disk.ts';
import { isMachineError, type CommandEnding } from '../../cli/obstacle.ts';
import { withCompletion, required, UsageError, verbatim } from '../../cli/params.ts';
import { isBrief, type Style } from '../../../lib/style.ts';
import { didYouMean } from '../../../lib/closest-word.ts';

export const expectExitCommand = defineCommand({
  name: 'expect-exit',
  summary: 'run a replab command and assert its exit code',
  notes: [
    'Exits with 0 if the code matches, and 1 otherwise. Use it for expected failures, such as a write that the cluster must reject. A failure of the machine, such as a full disk, matches no code: the command exits with that error.',
    'The command runs in this process and prints its output. It inherits global options such as `-c` and `--timeout`, unless it sets its own. `--` before the command is optional.',
  ],
  args: {
    codes: required('CODE', 'the expected exit code, or several: 8,9', parseCodes),
    words: withCompletion(
      completesCommandLine,
      verbatim('COMMAND', 'a replab command, without the word replab'),
    ),
  },
  options: {},
  examples: [
    { run: 'replab expect-exit 4 -- get x --read n9', does: 'node n9 must not exist' },
    {
      run: "replab expect-exit 1,2 expect '$count(leaders) = 2'",
      does: 'the assertion must be false or not decided',
    },
  ],
  ofOthers: true,
  unwindMs: 17_000,
  async run(context, { args: { codes, words: line } }) {
    const pasted = /^-+$/.test(retypePasted(line[0] ?? '')) ? describePasted(line[0]!) : null;
    if (pasted !== null) throw usageError('expect-exit', pasted + didYouMean('--'));
    const command = line[0] === '--' ? line.slice(1) : line;
    const { depth } = commandLimits;
    if (command.filter((word) => word.toLowerCase() === 'expect-exit').length >= depth)
      throw tooDeep('expect-exit', { what: 'A command', depth });
    const invoked = await context.invoke(command);
    context.signal.throwIfAborted();
    rethrowMachineError(invoked, context.root);
    const held = codes.includes(invoked.exit);
    return {
      kind: 'document',
      json: {
        schema: 'replab.expect-exit/1',
        command,
        expected: codes,
        seen: invoked.exit,
        document: invoked.document,
      },
      // An internal error of replab keeps its own exit code, unless the user expects this code.
      exit: held
        ? exitCodes.ok
        : invoked.exit === exitCodes.internal
          ? exitCodes.internal
          : exitCodes.violated,
      text: (style) => textOf(codes, invoked, held, style),
      note: (style) => outputIn(style, invoked).err.trimEnd(),
    };
  },
});

/** A full disk exits with 8, as a rejected write does. But the command was not tried, so it cannot meet an expectation. */
function rethrowMachineError({ exit, document }: Invoked, root: string): void {
  const { error } = (document ?? {}) as CommandEnding;
  if (error !== undefined && isMachineError(error)) throw errorFromWire(error.code, error.facts);
  if (exit !== exitCodes.ok && isOnFullDisk(root)) throw new ReplabError('disk-full', { path: root });
}

function outputIn(style: Style, invoked: Invoked): Pick<Invoked, 'out' | 'err'> {
  return isBrief(style) ? (invoked.brief ?? invoked) : invoked;
}

function textOf(codes: readonly number[], invoked: Invoked, held: boolean, style: Style): string {
  const { exit } = invoked;
  const { out } = outputIn(style, invoked);
  if (held && isBrief(style)) return out;
  const verdict = held
    ? style.good(`exit ${exit}, as expected`)
    : style.bad(`exit ${exit}, expected ${codes.join(' or ')}`);
  return `${out}${verdict}`;
}

function parseCodes(text: string): readonly number[] {
  const codes = text.split(',').map((word) => (/^\d{1,3}$/.test(word) ? Number(word) : Number.NaN));
  if (codes.every((code) => code <= 255)) return codes;
  throw new UsageError('an exit code such as 8, or several such as 8,9');
}
