/*
 * A row of a screen must never wrap, and users' text in it must not control the terminal. Ink's own truncation always ends
 * with `…`, which `--ascii` forbids, and Ink lets colour codes and hyperlinks through. So a row escapes and truncates its text
 * itself. In 10 columns, `<Row><Text bold>put</Text> a{'\n'}b 1234</Row>` shows `put a\nb …`, with `put` in bold.
 */
import chalk from 'chalk';
import { Box, Text } from 'ink';
import { Children, cloneElement, isValidElement, memo, type ReactElement, type ReactNode } from 'react';
import {
  clipLine,
  guardSpan,
  paintLine,
  spanText,
  widthOfLine,
  type Line,
  type Paint,
} from '../../text/line.ts';
import { paintWith } from '../../text/painter.ts';
import { useDisplay } from './screen.tsx';

interface Parent {
  readonly children?: ReactNode;
}

interface RowProps extends Parent {
  /** Stands at the right edge, unless it leaves almost no room for the children. */
  readonly aside?: ReactNode;
}

const painter = paintWith(chalk);
const minColumnsBesideAside = 7;

/** One row of text. It sees only the text that its JSX contains, and none that a nested component adds. */
export function Row({ children, aside }: RowProps): ReactElement {
  const { size, glyphs } = useDisplay();
  const room = size.columns - widthOfLine(listTexts(aside));
  const hasAside = room >= minColumnsBesideAside;
  return (
    <Box height={1} justifyContent="space-between">
      <Text>{truncate(children, hasAside ? room : size.columns, glyphs.more)}</Text>
      {hasAside && <Text>{truncate(aside, size.columns, glyphs.more)}</Text>}
    </Box>
  );
}

/** Text in a style that the data choose, such as `alarm`. */
export function Painted({ paint, children }: Parent & { readonly paint: Paint }): ReactElement {
  return <Text>{painter[paint](listTexts(children).map(spanText).join(''))}</Text>;
}

/** The spans of a line, as children for a `Row`. */
export function drawSpans(line: Line): ReactNode {
  return line.map((span, i) =>
    typeof span === 'string' ? (
      span
    ) : (
      <Painted key={i} paint={span[0]}>
        {span[1]}
      </Painted>
    ),
  );
}

/** The rows that a pure function has drawn. Each is one `Text`, because a table of fifty nodes has thousands of spans. */
export function Rows({ lines }: { readonly lines: readonly Line[] }): ReactNode {
  const { size, glyphs } = useDisplay();
  return lines.map((line, i) => (
    <PaintedRow key={i} text={paintLine(line, size.columns, glyphs.more, painter)} />
  ));
}

/** Ink gives an empty `Text` no height. */
const PaintedRow = memo(({ text }: { readonly text: string }) => <Text>{text || ' '}</Text>);

/** The texts in a tree of elements, in their order, with control characters escaped. */
function listTexts(tree: ReactNode): Line {
  return Children.toArray(tree).flatMap((child) =>
    isValidElement<Parent>(child)
      ? listTexts(child.props.children)
      : [guardSpan(String(child as string | number))],
  );
}

/** The same tree of elements, with only as much of its text as fits into `width` cells. */
function truncate(tree: ReactNode, width: number, mark: string): ReactNode {
  const kept = clipLine(listTexts(tree), width, mark).map(spanText);
  const refill = (node: ReactNode): ReactNode =>
    Children.toArray(node).map((child) =>
      isValidElement<Parent>(child) ? cloneElement(child, {}, refill(child.props.children)) : kept.shift(),
    );
  return refill(tree);
}
