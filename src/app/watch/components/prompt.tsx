import { Text } from 'ink';
import type { ReactElement } from 'react';
import { clipStart, safe, widthOf } from '../../text/line.ts';
import { Row } from './row.tsx';
import { useDisplay } from './screen.tsx';

export interface PromptProps {
  /** What stands before the text, such as `>`. */
  readonly label: string;
  readonly text: string;
  /** The index in `text` where the user types. */
  readonly cursor: number;
  /** What the screen will add to the line, such as ` --at n1`. */
  readonly suffix?: string;
  /** What replab is doing. It stands in place of an empty line. */
  readonly doing?: string | null;
}

/** So many cells after the cursor stay visible in a line that is too long. */
const lookahead = 10;
const minTypedCells = 24;

/** The line that the user types. A long line loses its start, so that the cursor stays visible. */
export function Prompt({ label, text, cursor, suffix = '', doing = null }: PromptProps): ReactElement {
  const { size, glyphs, ascii } = useDisplay();
  if (doing !== null && text === '') {
    return (
      <Row>
        <Text dimColor>{` ${safe(doing, ascii)} ${glyphs.more}`}</Text>
      </Row>
    );
  }

  const before = safe(text.slice(0, cursor), ascii);
  const after = safe(text.slice(cursor), ascii);
  const block = ascii ? '_' : '█';
  const free = size.columns - widthOf(` ${label} ${block}`) - Math.min(lookahead, widthOf(after));
  // On a narrow terminal, the typed text matters more than the suffix.
  const room = Math.max(free - widthOf(suffix), Math.min(free, minTypedCells));
  return (
    <Row>
      <Text bold> {label} </Text>
      {clipStart(before, room, glyphs.more)}
      {after === '' ? block : <Text bold>{glyphs.lane}</Text>}
      {after}
      <Text dimColor>{suffix}</Text>
    </Row>
  );
}
