import { resolve } from 'node:path';
import { defineCommand } from '../command.ts';
import { withCompletion, span, lasting, optional, text } from '../params.ts';
import { findRun, runSummary, runWords } from './find-run.ts';

export const reportCommand = defineCommand({
  name: 'report',
  summary: 'write a run as one HTML page: a diagram of its messages and operations, and plots over time',
  notes: [
    'A cluster records its events, its state, the messages between its nodes, and the operations of `put`, `get`, `load` and the like. `down` removes the recording, and `down --keep` keeps it. The operations of other clients, and SQL, are not recorded.',
    'The page needs no network and no server. It contains the keys and values of the run, so think of that before you pass it on. `replab help pages` explains what it shows.',
    '`replab lab run NAME --report FILE` writes the page of a lab, with its text and its numbers.',
  ],
  args: { run: withCompletion(runWords, optional('RUN', `${runSummary}; the default is the cluster`)) },
  options: {
    output: {
      ...text('FILE', 'the file to write, which ends in .html; the default is named after the run'),
      short: 'o',
    },
    from: span('leave out the time before this; times count from `up`', 0),
    to: lasting('leave out the time after this'),
  },
  examples: [
    { run: 'replab report', does: 'write c1.html, with all that has happened since `up`' },
    { run: 'replab report l1 -o load.html', does: 'write only the time and the operations of load l1' },
  ],
  waitMs: () => 600_000,
  async run(context, { args, options }) {
    const found = findRun(context, args.run);
    // Help and completion load this command too, and should not have to load the code that draws.
    const { describeRecordedRun, describePageFile, requireWritable, writePageFile } =
      await import('./report-page.ts');
    if (options.output !== null) requireWritable('report', options.output);
    context.progress('reading the recording');
    const isWhole = options.from === 0 && options.to === null;
    const range = isWhole ? null : { fromMs: options.from, toMs: options.to ?? Infinity };
    const { run, name, timelines } = await describeRecordedRun(context, found, range);
    const file = options.output ?? `${name}.html`;
    context.progress('drawing the page');
    const bytes = await writePageFile('report', file, [run]);
    const clusters = timelines.map(({ title, counts, notes, contradictions }) => ({
      name: title,
      ...counts,
      contradictions: contradictions.map(({ claim }) => claim),
      notes,
    }));
    return {
      kind: 'document',
      json: { schema: 'replab.report/1', file: resolve(file), bytes, clusters },
      text: () => describePageFile(file, bytes),
    };
  },
});
