import { Text } from 'ink';
import type { ReactElement } from 'react';
import { fit, type Paint } from '../../text/line.ts';
import { Painted, Row } from './row.tsx';
import { useDisplay } from './screen.tsx';

export interface HeadlineProps {
  readonly text: string;
  /** An alarm fills the whole width. */
  readonly paint?: Paint;
  /** Where the user is, such as `question 2 of 3`. */
  readonly position?: string;
}

/** The first row: the health of a cluster, or the title of a lab or task. */
export function Headline({ text, paint = 'bold', position }: HeadlineProps): ReactElement {
  const { size, glyphs } = useDisplay();
  const padded = ` ${text}`;
  return (
    <Row aside={position !== undefined && <Text dimColor> {position} </Text>}>
      <Painted paint={paint}>{paint === 'alarm' ? fit(padded, size.columns, glyphs.more) : padded}</Painted>
    </Row>
  );
}
