import { Text } from 'ink';
import { Fragment, type ReactElement } from 'react';
import { Painted, Row } from './row.tsx';
import { useDisplay } from './screen.tsx';

export interface TabsProps {
  readonly names: readonly string[];
  readonly selected: string;
  /** The title of a page that covers the tabs until Esc, such as the help. */
  readonly page: string | null;
  /** The selected node, if the view does not show it. */
  readonly node: string | null;
  readonly filter: string;
  /** Which part of a list is visible. */
  readonly note: string;
  readonly isHeld: boolean;
}

/** The views with their keys, ` 1 map  [2 overview]  3 links `, and at the right what restricts the view. */
export function Tabs({ names, selected, page, node, filter, note, isHeld }: TabsProps): ReactElement {
  const { glyphs } = useDisplay();
  const aside = (
    <>
      {' '}
      {node !== null && <Text bold>{`${glyphs.selected}${node}  `}</Text>}
      {filter !== '' && <Painted paint="caution">{`/${filter}  `}</Painted>}
      <Text dimColor>{note}</Text>
      {isHeld && (
        <>
          {'  '}
          <Painted paint="alarm"> HELD: Space continues </Painted>
        </>
      )}{' '}
    </>
  );

  if (page !== null) {
    return (
      <Row aside={aside}>
        <Text bold> {page}</Text>
        <Text dimColor>{'   Esc goes back'}</Text>
      </Row>
    );
  }
  return (
    <Row aside={aside}>
      {names.map((name, i) => (
        <Fragment key={name}>
          {name === selected ? (
            <Text bold>{`[${i + 1} ${name}]`}</Text>
          ) : (
            <Text dimColor>{` ${i + 1} ${name} `}</Text>
          )}{' '}
        </Fragment>
      ))}
    </Row>
  );
}
