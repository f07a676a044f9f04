import { escapeControls } from '../../../lib/controls.ts';
import { fold, textWidth } from '../../../lib/fold.ts';

interface RowLayout {
  labelLines(label: string, lines: readonly string[], paint: (text: string) => string): readonly string[];
  /** Only a terminal has `columns`. A log keeps each sentence on one line, where a search finds it. */
  foldSentences(sentences: readonly string[], columns: number | undefined): readonly string[];
}

/** Rows with a label at the left, and lines of text beside it. */
export function layOutRows(labelCells: number): RowLayout {
  return {
    labelLines: (label, lines, paint) =>
      lines.map(
        (line, at) => `${at === 0 ? paint(label.padEnd(labelCells)) : ' '.repeat(labelCells)}${line}`,
      ),
    foldSentences(sentences, columns) {
      const lines = sentences.map(escapeControls);
      return columns === undefined
        ? lines
        : lines.flatMap((line) => fold(line, textWidth(columns) - labelCells));
    },
  };
}
