import { Text } from 'ink';
import { Fragment, type ReactElement } from 'react';
import type { Line } from '../../text/line.ts';
import { describeKey, fitKeys, widthOfKeys, type KeyHint } from '../keys/key-hints.ts';
import { drawSpans, Row } from './row.tsx';
import { useDisplay } from './screen.tsx';

export interface FooterProps {
  /** A text before the keys. */
  readonly message?: Line;
  /** As many of these as fit. */
  readonly keys?: readonly KeyHint[];
  /** The keys that are always shown, such as the one that leaves. */
  readonly last?: readonly KeyHint[];
  /** The last keys stand at the right edge. */
  readonly isSpread?: boolean;
  /** The keys' descriptions are dim, so that they do not compete with the text of a lab. */
  readonly isDim?: boolean;
}

/** The last row: the keys that work at the moment. */
export function Footer({
  message = [],
  keys = [],
  last = [],
  isSpread = false,
  isDim = false,
}: FooterProps): ReactElement {
  const { size } = useDisplay();
  const drawKey = (key: KeyHint): ReactElement => (
    <Fragment key={`${key.name} ${key.does}`}>
      {' '}
      <Text bold>{key.name}</Text>
      <Text dimColor={isDim}>{describeKey(key)}</Text>
    </Fragment>
  );

  // Keys at the right edge keep a blank from a message, or else from the edge.
  const aside = message.length > 0 ? <> {last.map(drawKey)}</> : <>{last.map(drawKey)} </>;
  const room = size.columns - widthOfKeys(last) - (isSpread ? 1 : 0);
  return (
    <Row aside={isSpread && aside}>
      {drawSpans(message)}
      {fitKeys(keys, room).map(drawKey)}
      {!isSpread && last.map(drawKey)}
    </Row>
  );
}
