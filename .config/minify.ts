import { RolldownMagicString, type Plugin } from 'rolldown';
import { minify, parseSync, Visitor } from 'rolldown/utils';

/** Functions and classes keep their names, so that a stack trace is still readable. */
const shortNames: Plugin = {
  name: 'short-names',
  async renderChunk(source, { fileName }) {
    const { code, map, errors } = await minify(fileName, source, {
      module: true,
      compress: { keepNames: { function: true, class: true } },
      mangle: { keepNames: true },
      // A file with other characters needs two bytes for each character in memory.
      codegen: { legalComments: 'eof', asciiOnly: true },
      sourcemap: true,
    });
    if (errors.length > 0) this.error(`${fileName}: ${errors[0]!.message}`);
    return { code, map: JSON.stringify(map) };
  },
};

/** A line ends before the first statement or method that begins after this many characters. */
const lineLength = 400;

/** Node.js prints the whole line of an uncaught error, and the minifier would put a whole file on one line. */
const shortLines: Plugin = {
  name: 'short-lines',
  renderChunk(code, { fileName }) {
    const starts: number[] = [];
    const note = ({ body }: { readonly body: readonly { readonly start: number }[] }): void => {
      for (const { start } of body) starts.push(start);
    };
    const visitor = new Visitor({ Program: note, BlockStatement: note, ClassBody: note });
    visitor.visit(parseSync(fileName, code).program);
    const folded = new RolldownMagicString(code);
    let lineStart = 0;
    for (const start of starts.toSorted((a, b) => a - b)) {
      if (start - lineStart < lineLength) continue;
      folded.appendLeft(start, '\n');
      lineStart = start;
    }
    return { code: folded.toString(), map: folded.generateMap({ hires: 'boundary' }).toString() };
  },
};

/** These plugins replace Rolldown's option `minify`, because that runs after all plugins and joins the lines again. */
export const minifying: readonly Plugin[] = [shortNames, shortLines];
