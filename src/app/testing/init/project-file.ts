/**
 * `replab init` writes replab.yaml: the options with which replab tests the user's application against failovers. It then
 * prints what it has found, what it has only guessed, and what the user must still fill in for a drill (`replab drill`, which
 * sends requests to the application while the database fails over).
 */
import { lstatSync } from 'node:fs';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../cluster/user-files/read.ts';
import { replaceUserFile } from '../../../cluster/user-files/replace.ts';
import { advise } from '../../../lib/advice.ts';
import { countCells, shortenToCells } from '../../../lib/cells.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { fold, textWidth } from '../../../lib/fold.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { DocumentResult } from '../../cli/command.ts';
import { table } from '../../text/table.ts';
import { detectProject, type Detection } from './detect-project.ts';
import { joinSome, type Finding, type ProjectKey } from './project.ts';
import { formatFile, projectKeys, splitEntry } from './template.ts';

const path = 'replab.yaml';

export async function writeProjectFile(): Promise<DocumentResult> {
  const existing = [path, 'replab.yml']
    .map(matchExtension)
    .find((name) => lstatSync(name, { throwIfNoEntry: false }));
  if (existing !== undefined)
    throw usageError(
      'init',
      `${existing} already exists, and init overwrites nothing. Edit it, or remove it first.`,
    );

  const detection = await detectProject();
  const { usesDatabase, downloads } = detection;
  const findings = projectKeys.flatMap((key) => detection.findings.filter((finding) => finding.key === key));
  replaceUserFile('init', path, formatFile(findings, usesDatabase));

  const detected = findings.filter(({ doubt }) => doubt === undefined).map(toJson);
  const guesses = findings.filter(({ doubt }) => doubt !== undefined);
  const warnings = [...detection.warnings, ...describeGuesses(guesses)];
  const known = new Set(detected.map(({ key }) => key));
  const missing = (['engine', 'serve', 'probe'] as const).filter((key) => !known.has(key));
  const sentences = [
    ...warnings.map((warning) => `warning: ${escapeControls(warning)}`),
    ...describeRest(detection, known),
  ];

  const next = downloads.map((engine) => advise('engines', null, ['install', engine]));
  next.push(advise('drill', null));
  // Suggests `--serve none`: most test suites start the application themselves, and would find its port taken.
  const runTests = advise('run', null, [], { serve: known.has('serve') && 'none' });
  if ((known.has('engine') || !usesDatabase) && known.has('test')) next.push(runTests);

  const json = { schema: 'replab.init/1', path, detected, guesses: guesses.map(toJson), missing, warnings };
  return {
    kind: 'document',
    json,
    text: (style, columns) => {
      const lines = [`Wrote ${path}.`];
      if (detected.length > 0)
        lines.push('', table(['KEY', 'VALUE', 'FROM'], listRows(detected, columns), style), '');
      for (const sentence of sentences) lines.push(...fold(sentence, textWidth(columns)));
      return lines.join('\n');
    },
    firstStep: `fill in ${joinWithAnd(listOpenKeys(detection, known))} in ${path}`,
    next,
  };
}

/** The keys that a drill still needs, in the order of the file. */
function listOpenKeys(
  { findings, needsUpstream }: Detection,
  known: ReadonlySet<ProjectKey>,
): readonly ProjectKey[] {
  // replab may have no engine for the project's database. `run` and `sweep` need one, but a drill can use the user's server.
  const open: ProjectKey[] = known.has('engine') ? [] : [needsUpstream ? 'upstream' : 'engine'];
  const isGuessed = (key: ProjectKey): boolean =>
    findings.some((one) => one.key === key && one.doubt !== undefined);
  if (isGuessed('setup') && !known.has('init')) open.push('setup');
  if (isGuessed('env') && !known.has('serve')) open.push('env');
  return [...open, ...(['serve', 'probe'] as const).filter((key) => !known.has(key))];
}

/** Only the fields that `--json` prints. */
function toJson({ key, value, source, doubt, migrates }: Finding): Finding {
  return { key, value, source, ...(doubt !== undefined && { doubt }), ...(migrates && { migrates }) };
}

/** A long value or path is truncated to fit a terminal. The file has the whole value, and `--json` has both. */
function listRows(detected: readonly Finding[], columns = Infinity): readonly (readonly string[])[] {
  const keyAndGapsWidth = 'engine'.length + 4;
  const longestSource = detected.reduce((max, { source }) => Math.max(max, source.length), 'FROM'.length);
  const sourceWidth = Math.min(longestSource, Math.max(20, Math.floor(columns / 3)));
  const valueWidth = Math.max(20, columns - sourceWidth - keyAndGapsWidth);
  // The ellipsis takes a cell too.
  const fit = (text: string, width: number): string =>
    countCells(text) <= width ? text : shortenToCells(text, width - 1);
  return detected.map(({ key, value, source }) => [key, fit(value, valueWidth), fit(source, sourceWidth)]);
}

/** One sentence for each doubt. */
function describeGuesses(guesses: readonly Finding[]): readonly string[] {
  const sentences: string[] = [];
  for (const [doubt, group] of Map.groupBy(guesses, (guess) => guess.doubt))
    sentences.push(`init has commented out ${joinSome(group.map(nameGuess))}, because ${doubt}.`);
  return sentences;
}

function nameGuess({ key, value }: Finding): string {
  if (key === 'env') return splitEntry(value)[0];
  return ['setup', 'serve', 'test'].includes(key) ? key : `\`${key}: ${value}\``;
}

/** What the file does not settle. */
function describeRest(
  { needsUpstream, usesDatabase }: Detection,
  known: ReadonlySet<ProjectKey>,
): readonly string[] {
  const sentences: string[] = [];
  if (!usesDatabase)
    sentences.push(
      'The project shows no sign of a database, so replab uses its built-in nodes. If it has one, uncomment engine.',
    );
  else if (!known.has('engine') && !needsUpstream)
    sentences.push('replab refuses the file until you fill in engine.');

  if (known.has('init'))
    sentences.push('If your server runs its migrations at startup, remove the init line.');
  else if (!known.has('setup') && !needsUpstream)
    sentences.push('Unless your server creates its own schema, fill in init or setup.');
  sentences.push(
    'If your program has the address of its database in other variables, add them to env. replab cannot see an address in its source or configuration.',
  );
  return sentences;
}
