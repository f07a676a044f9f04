import { Chalk } from 'chalk';
import { plainPainter, type Painter } from './line.ts';

/** Uses the named colours of the terminal, so that the user's theme applies. An alarm also has a red background. */
export function painterOf(colour: boolean): Painter {
  if (!colour) return plainPainter;
  const chalk = new Chalk({ level: 1 });
  return {
    good: chalk.green,
    caution: chalk.yellow,
    bad: chalk.red,
    dim: chalk.dim,
    bold: chalk.bold,
    point: chalk.bold.magenta,
    alarm: chalk.bold.whiteBright.bgRed,
  };
}
