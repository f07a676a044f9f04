import { Box } from 'ink';
import type { ReactElement } from 'react';
import { fillLines } from '../../../lib/fold.ts';
import { safe, widthOf, type Line } from '../../text/line.ts';
import { Rows } from './row.tsx';
import { useDisplay } from './screen.tsx';

export interface BodyProps {
  /** The rows of a map, a table, a graph or a page. */
  readonly lines: readonly Line[];
  readonly height: number;
  /** The words that Tab has found at the prompt. They cover the last rows. */
  readonly candidates?: readonly string[];
}

/** The middle of a screen. Its height does not depend on its lines, so the rows below it stay in place. */
export function Body({ lines, height, candidates = [] }: BodyProps): ReactElement {
  const { size, ascii } = useDisplay();
  const words = candidates.map((word) => `${safe(word, ascii)} `);
  const offered = (words.length === 0 ? [] : fillLines(words, size.columns - 3, widthOf)).slice(0, height);
  return (
    <Box height={height} flexDirection="column">
      <Box flexGrow={1} flexDirection="column">
        <Rows lines={lines.slice(0, height - offered.length)} />
      </Box>
      <Rows lines={offered.map((row) => [['dim', `   ${row.join(' ')}`]])} />
    </Box>
  );
}
