import { Chalk, type ChalkInstance } from 'chalk';
import { plainPainter, type Painter } from './line.ts';

export function painterOf(colour: boolean): Painter {
  return colour ? paintWith(new Chalk({ level: 1 })) : plainPainter;
}

/** Uses the named colours of the terminal, so that the user's theme applies. An alarm also has a red background. */
export function paintWith(chalk: ChalkInstance): Painter {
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
