import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { defineCommand } from '../../cli/command.ts';
import { files, wordFrom } from '../../cli/completes.ts';
import {
  flag,
  integer,
  integerOr,
  optional,
  parsedOption,
  repeated,
  text,
  withCompletion,
  withDefault,
} from '../../cli/params.ts';
import { isScriptName, ownLabs } from '../../commands/shared/lab-names.ts';
import { misplacedSettings, parseFixed, parseVaried, withSettingWords } from '../compare/settings.ts';

/** The scripts in labs/stories/. */
const stories = {
  crash: 'n1, the first leader, is cut off and then crashes',
  cut: 'the node n3 is cut off, and returns',
  datacenter: 'a datacenter is cut off with its clients',
  pause: 'n1, the first leader, only pauses',
} as const;

export const compareCommand = defineCommand({
  name: 'compare',
  summary: 'run one fault with several settings, and print what each costs',
  notes: [
    'For each setting, replab starts a cluster and clients in each region, and plays a story of faults. It then heals the cluster, and counts lost writes (RPO), downtime (RTO), stale reads and latency. The table has the median of --repeat runs, and their range.',
    `Stories:\n${Object.entries(stories)
      .map(([name, summary]) => `  ${name.padEnd(12)}${summary}`)
      .join('\n')}`,
    `A story is a plain script. Copy one from ${join(ownLabs(), 'stories')}, change it, and give its path.`,
    'A setting is an option of `replab up` or of `replab load`, without its dashes. Several --vary multiply. `r+w=1,2` varies two settings together, and `r+w=1+3,3+1` gives each its own value. If values contain commas, separate them with semicolons.',
    'A setting that an engine or a mode lacks gives `n/a`. Exit code 0: all other runs were measured. Otherwise the code is that of the worst run, as for `replab lab run`. `replab help trade-offs` has a table for each trade-off of replication.',
  ],
  args: {
    story: {
      ...withCompletion(
        wordFrom(() => [
          ...Object.entries(stories).map(([word, means]) => ({ word, means })),
          ...readdirSync('.')
            .filter(isScriptName)
            .map((word) => ({ word, means: 'a script' })),
        ]),
        withDefault(
          optional('STORY', `${Object.keys(stories).join(', ')}, or a script; the default is crash`),
          'crash',
        ),
      ),
      spelling: (typed: string) =>
        Object.hasOwn(stories, typed.toLowerCase()) && !existsSync(typed) ? typed.toLowerCase() : typed,
    },
  },
  options: {
    vary: repeated(
      withSettingWords(parsedOption('NAME=A,B', 'a setting, and its value for each row', parseVaried)),
    ),
    set: repeated(withSettingWords(parsedOption('NAME=VALUE', 'a setting for all rows', parseFixed))),
    repeat: integerOr('the number of runs for each row', 1, 100, 3),
    jobs: integer(
      'N',
      'the most runs at a time; the default is one for each core, or fewer for large clusters',
      1,
      32,
    ),
    csv: flag('print the figures as CSV'),
    markdown: flag('print the table as Markdown'),
    report: repeated(withCompletion(files, text('FILE', 'also write a plot: FILE.html or FILE.svg'))),
  },
  refusedOptions: misplacedSettings,
  examples: [
    { run: 'replab compare --vary sync=0,1 --repeat 1', does: 'what a synchronous follower saves and costs' },
    { run: 'replab compare pause --vary election-timeout=1s,5s --repeat 1', does: 'find needless failovers' },
    {
      run: 'replab compare cut --set mode=leaderless --vary r+w=1,2 --repeat 1 --report quorums.svg',
      does: 'plot two sizes of quorums',
    },
  ],
  ofOthers: true,
  goesOn: 'Its clusters end with it.',
  unwindMs: 20_000,
  async run(context, { args, options }) {
    const { runCompare } = await import('../compare/compare.ts');
    const story = args.story!;
    const file = Object.hasOwn(stories, story) ? join(ownLabs(), 'stories', `${story}.replab`) : story;
    return await runCompare(context, { ...options, file, storyNames: Object.keys(stories) });
  },
});
