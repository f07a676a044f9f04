/**
 * Finds where a command ends. As in sh, it continues on the next line inside a quote, and after a backslash:
 *
 *     put x \
 *       'a             →    put x 'a⏎b'
 *     b'
 *
 * Each character is scanned once. To split the whole command again for each further line would take quadratic time.
 */

/** Where the scan is: between words, in the unquoted part of a word, or inside a quote. */
type ScanState = 'gap' | 'word' | "'" | '"';

export class LineJoiner {
  /** The beginning of a command that continues; null between commands. */
  begun: string | null = null;
  #state: ScanState = 'gap';
  readonly #isFile: boolean;

  /** In a file, ` \` also continues a line if an editor has left spaces after it. */
  constructor({ isFile = false } = {}) {
    this.#isFile = isFile;
  }

  get isInQuote(): boolean {
    return isQuote(this.#state);
  }

  /** Returns the command that this line ends; null if it continues. */
  add(typed: string): string | null {
    // An indent is dropped before a comment, and between the words of a command. Pasted lines may indent with no-break spaces.
    const dropsIndent = this.#state === 'gap' && (this.begun !== null || /^\s*#/.test(typed));
    const line = dropsIndent ? typed.trimStart() : typed;
    const backslash = this.#scan(line);
    const text = (this.begun ?? '') + line.slice(0, backslash);

    if (backslash !== undefined) this.begun = text;
    else if (this.isInQuote) this.begun = `${text}\n`;
    else this.reset();
    return this.begun === null ? text : null;
  }

  reset(): void {
    this.begun = null;
    this.#state = 'gap';
  }

  /** Moves the state to the end of the line. Returns the index of a backslash that continues the line. */
  #scan(line: string): number | undefined {
    const beforeSpaces = this.#isFile ? line.trimEnd().search(/(?<=[ \t])\\$/) : -1;
    for (let at = 0; at < line.length; at += 1) {
      const char = line[at]!;
      if (char === '\\' && this.#state !== "'") {
        if (at === line.length - 1 || (at === beforeSpaces && !this.isInQuote)) return at;
        if (this.#state === 'gap') this.#state = 'word';
        at += 1;
      } else if (this.isInQuote) {
        if (char === this.#state) this.#state = 'word';
      } else if (char === '#' && this.#state === 'gap') break;
      else if (isQuote(char)) this.#state = char;
      else this.#state = ' \t\r'.includes(char) ? 'gap' : 'word';
    }
    return undefined;
  }
}

function isQuote(text: string): text is "'" | '"' {
  return text === "'" || text === '"';
}

/** A command, a comment or an empty line of a script, with the numbers of its first and last line. */
export interface JoinedLine {
  readonly text: string;
  readonly first: number;
  readonly last: number;
}

export function* joinLines(script: string): Generator<JoinedLine> {
  const joiner = new LineJoiner({ isFile: true });
  const lines = script.replace(/\n$/, '').split('\n');
  let first = 1;
  for (const [i, line] of lines.entries()) {
    const text = joiner.add(line);
    if (text === null) continue;
    yield { text, first, last: i + 1 };
    first = i + 2;
  }

  // The script ends inside a command. Without a line feed, a last backslash continues nothing, and stays.
  if (joiner.begun === null) return;
  const isCutOff = !script.endsWith('\n') && !joiner.isInQuote;
  yield { text: joiner.begun + (isCutOff ? '\\' : ''), first, last: lines.length };
}
