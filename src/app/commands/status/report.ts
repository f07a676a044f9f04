import { basename, resolve } from 'node:path';
import { quoteWord } from '../../../lib/shell-words.ts';
import { defineCommand } from '../../cli/command.ts';
import { files } from '../../cli/completes.ts';
import { withCompletion, span, integer, lasting, optional, text } from '../../cli/params.ts';
import { adviseOnLab, findRun, runSummary, runWords } from '../shared/find-run.ts';

export const reportCommand = defineCommand({
  name: 'report',
  summary: 'write an HTML report of a run, or one scene as an SVG slide',
  notes: [
    'A cluster records its events, its state, the messages between its nodes, and the operations of `put`, `get`, `load` and the like. `down` removes the recording, and `down --keep` keeps it. The operations of other clients, and SQL, are not recorded.',
    'The report is a self-contained file. It contains the keys and values of the run, so review it before sharing. `replab help reports` explains what it shows.',
    "`replab lab run NAME --report FILE` writes a lab's report, with its text and measurements.",
    'A file that ends in .svg gets one scene as a slide. A scene is a section of a lab, or the time between two resets.',
  ],
  args: { run: withCompletion(runWords, optional('RUN', `${runSummary}; the default is the cluster`)) },
  options: {
    output: {
      ...withCompletion(
        files,
        text('FILE', 'the file to write, .html or .svg; the default is an HTML file named after the run'),
      ),
      short: 'o',
    },
    scene: integer('N', 'the scene for an .svg file; the default is the first with operations', 1, 10_000),
    from: span('start the report at this time, measured from `up`', 0),
    to: lasting('end the report at this time'),
  },
  examples: [
    { run: 'replab report', does: 'write c1.html, covering everything since `up`' },
    { run: 'replab report l1 -o load.html', does: 'report only on load l1' },
    { run: 'replab report -o slide.svg --scene 1', does: 'write the first scene as a slide' },
  ],
  waitMs: () => 600_000,
  async run(context, { args, options }) {
    const found = findRun(context, args.run, (word) => {
      const ofCluster = context.cluster === null ? '' : ` -c ${context.cluster}`;
      const ofScene = options.scene === null ? '' : ` --scene ${options.scene}`;
      if (/\.(html?|svg)$/i.test(word))
        return `Did you mean \`replab report${ofCluster} -o ${quoteWord(word)}${ofScene}\`?`;
      const named =
        options.output ??
        `${basename(word).replace(/\.md$/i, '')}.${options.scene === null ? 'html' : 'svg'}`;
      return adviseOnLab(word, `--report ${quoteWord(named)}${ofScene}`);
    });
    // Help and completion load this command too, and should not have to load the code that draws.
    const { openRecordedRun } = await import('../shared/report-page.ts');
    const { requireReportFiles, writeReportFile } = await import('../shared/report-file.ts');
    // One line of progress is enough: in a pipe, each claim of each history would add another.
    const quiet = { ...context, progress() {} };
    context.progress('reading and checking the recording');
    const isWhole = options.from === 0 && options.to === null;
    const range = isWhole ? null : { fromMs: options.from, toMs: options.to ?? Infinity };
    const opened = openRecordedRun(quiet, found, range);
    const file = options.output ?? `${opened.name}.html`;
    requireReportFiles('report', [file], options.scene);
    const { run, timelines } = await opened.describe();
    const { bytes, scene, line } = await writeReportFile(
      'report',
      file,
      [run],
      options.scene,
      context.signal,
    );
    const clusters = timelines.map(({ title, counts, notes, contradictions }) => ({
      name: title,
      ...counts,
      contradictions: contradictions.map(({ claim }) => claim),
      notes,
    }));
    return {
      kind: 'document',
      json: { schema: 'replab.report/1', file: resolve(file), bytes, scene, clusters },
      text: () => line,
    };
  },
});
