import { usageError } from '../../cluster/control/errors/errors.ts';
import { describePasted, retypePasted } from '../../lib/pasted.ts';
import { isUnitOf } from '../../lib/spelling.ts';
import type { Command } from './command.ts';
import { respellOption } from './line-names.ts';
import { hasOnlyOwnWords, respell, spelledAs, type Valued } from './spellings.ts';
import { globalsOfCommand } from './global-options.ts';
import { didYouMean } from '../../lib/closest-word.ts';

/**
 * The words after a command's name, with replab's own words in their canonical spelling. Throws ReplabError `usage` if
 * one of these has pasted punctuation or an unclear number.
 */
export function respellLine(command: Command, words: readonly string[]): readonly string[] {
  const options = [...Object.entries(command.options), ...globalsOfCommand(command)];
  const args = Object.entries(command.args);
  const isVerbatim = args.some(([, { verbatim }]) => verbatim);
  const owner = spelledAs(command);
  const waiting = words.toReversed();
  const line: string[] = [];
  const before: string[] = [];
  let takesOptions = true;

  const takeValue = (name: string, of: Valued, typed: string): string => {
    const spell = (text: string): string => respell(owner, name, text, { of, before });
    const unit = waiting.at(-1) ?? '';
    // An amount is never valid without its unit, so `2 s` has no other meaning. Text of users keeps its blank.
    const isSplit =
      takesAmount(name, of) && isUnitOf(typed, unit) && !spell(`${typed} ${unit}`).includes(' ');
    const value = spell(isSplit ? `${typed} ${waiting.pop()}` : typed);
    if (hasOnlyOwnWords(owner, name, typed, { of, before })) refuseUnclear(command.name, value, spell);
    return value;
  };

  for (let word = waiting.pop(); word !== undefined; word = waiting.pop()) {
    if (takesOptions && /^-[^\d.]/.test(word)) {
      takesOptions = word !== '--';
      const [flag = '', joined] = respellOption(word).split(/=(.*)/s);
      const [name, of] =
        options.find(([one, { short }]) => flag === `--${one}` || flag === `-${short}`) ?? [];
      if (name === undefined || of === undefined) line.push(word);
      else if (joined !== undefined) line.push(`${flag}=${takeValue(name, of, joined)}`);
      else if (of.placeholder === null || waiting.length === 0) line.push(flag);
      else line.push(flag, takeValue(name, of, waiting.pop()!));
      continue;
    }
    const arg = args[before.length] ?? args.find(([, { several }]) => several);
    const value = arg === undefined ? word : takeValue(...arg, word);
    // Without its blank, the argument ` --wipe` would become an option, which an exercise may forbid.
    before.push(value.startsWith('-') ? word : value);
    line.push(before.at(-1)!);
    if (isVerbatim) takesOptions = false;
  }
  return line;
}

/** False for counts: in `put --w 2 s 1`, `s` is the key. */
function takesAmount(name: string, { placeholder }: Valued): boolean {
  return (
    name === 'latency' || /DURATION|TIME|SIZE|BYTES|RATE|PERCENT|SHARE|WHERE|VALUE/.test(placeholder ?? '')
  );
}

function refuseUnclear(command: string, value: string, spell: (text: string) => string): void {
  const pasted = describePasted(value);
  if (pasted !== null) {
    const meant = spell(retypePasted(value).replaceAll(/["']/g, ''));
    throw usageError(command, `${pasted}${didYouMean(meant || null)}`);
  }
  if (!/(?:^|[=:])[-+]?\d+,\d{3} ?[a-z%/]+$/.test(value)) return;
  const meant = ['', '.'].map((sign) => spell(value.replace(',', sign))).join(' or ');
  throw usageError(command, `The comma in ${JSON.stringify(value)} can mean two things.${didYouMean(meant)}`);
}
