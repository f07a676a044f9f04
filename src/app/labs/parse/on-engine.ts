import { engineWords, findEngineOf } from '../../../engines/engine-names.ts';
import { defaultEngine } from '../../../model/spec.ts';
import { respellAs } from '../../cli/spellings.ts';
import type { CommandLine } from '../lab.ts';
import { mistake } from './mistake.ts';

const prefix = 'engine=';

/**
 * Divides the words after `replab` in the first line of a block into its marks and the engines that `engine=…` names.
 * Without that word, the block is for all engines of the lab. Throws `bad-lab`.
 */
export function readBlockEngines(
  file: string,
  line: number,
  words: readonly string[],
  ofLab: readonly string[],
): { readonly marks: readonly string[]; readonly engines: readonly string[] } {
  const named = words
    .filter((word) => word.startsWith(prefix))
    .flatMap((word) => word.slice(prefix.length).split(','));
  const wrong = named.find((engine) => !ofLab.includes(engine));
  if (wrong !== undefined) {
    const expected = `\`engines\` in the front matter has only ${ofLab.join(', ')}`;
    throw mistake(file, line, `This block is for ${JSON.stringify(wrong)}, but ${expected}.`);
  }
  return {
    marks: words.filter((word) => !word.startsWith(prefix)),
    engines: named.length === 0 ? ofLab : named,
  };
}

/** The engine after `--engine` in an `up`; null if there is none, or if no engine has that name. */
export function findNamedEngine(command: CommandLine | undefined): string | null {
  const words = command?.words.flatMap((word) => word.split('=')) ?? [];
  const at = words.lastIndexOf('--engine');
  if (at < 0) return null;
  const product = respellAs((words[at + 1] ?? '').replace(/@.*/, ''), engineWords);
  return engineWords.includes(product) ? findEngineOf(product).name : null;
}

/** Adds `--engine` to an `up` that names none. The text gets it too, so that a reader can type the line. */
export function putOnEngine(command: CommandLine, engine: string): CommandLine {
  const { words, text } = command;
  const namesEngine = words.some((word) => /^--engine(=|$)/.test(word));
  if (engine === defaultEngine || words[0] !== 'up' || namesEngine) return command;
  return { ...command, words: [...words, '--engine', engine], text: `${text} --engine ${engine}` };
}
