import chalk from 'chalk';
import { Box, renderToString } from 'ink';
import { createContext, use, type ReactElement, type ReactNode } from 'react';
import type { Glyphs } from '../glyphs.ts';
import type { Size } from '../scene.ts';

/** What every component has to know about the terminal. */
export interface Display {
  readonly size: Size;
  readonly glyphs: Glyphs;
  readonly ascii: boolean;
}

interface ScreenProps {
  readonly display: Display;
  /** The rows that stay visible if the terminal is too low for all. */
  readonly keep?: 'first' | 'last';
  readonly children: ReactNode;
}

const DisplayContext = createContext<Display | null>(null);

/** The root of every screen. It fills the terminal, and stacks its children from top to bottom. */
export function Screen({ display, keep = 'first', children }: ScreenProps): ReactElement {
  const { columns, rows } = display.size;
  return (
    <DisplayContext value={display}>
      <Box width={columns} height={rows} alignItems={keep === 'first' ? 'flex-start' : 'flex-end'}>
        <Box width={columns} flexDirection="column">
          {children}
        </Box>
      </Box>
    </DisplayContext>
  );
}

export function useDisplay(): Display {
  return use(DisplayContext)!;
}

/** Ink styles text with the shared instance of chalk, which would otherwise guess whether the user wants colours. */
export function setColour(colour: boolean): void {
  chalk.level = colour ? 1 : 0;
}

/** The rows that a terminal of this width would show. */
export function renderRows(screen: ReactElement, columns: number, colour: boolean): readonly string[] {
  setColour(colour);
  return renderToString(screen, { columns }).split('\n');
}
