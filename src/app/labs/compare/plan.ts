/**
 * Decides before anything starts which rows can run. `up` refuses a setting that an engine lacks with the same error as a
 * mistyped value, but a user needs different answers:
 *
 *     --vary engine=postgres,etcd --set sync=0    etcd has no asynchronous replication    its row is n/a
 *     --vary sync=0,banana                        no engine takes this value              the command is refused
 */
import { parseReadPolicy, policyWords } from '../../../cluster/client/session/read-policy.ts';
import { describeError, hasErrorCode, usageError } from '../../../cluster/control/errors/errors.ts';
import { requireInstallation } from '../../../cluster/installations/require-engine.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { engines } from '../../../engines/engines.ts';
import { regionNames } from '../../../model/regions.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import { findMode } from '../../../replication/modes.ts';
import { defaultOf } from '../../../replication/options/check-options.ts';
import type { Context } from '../../cli/command.ts';
import { parseWords } from '../../cli/parse.ts';
import { listClientRegions, planOf } from '../../commands/checks/load-options.ts';
import { loadCommand } from '../../commands/checks/load.ts';
import { chooseKind, specifyNewCluster } from '../../commands/clusters/start-cluster.ts';
import type { StartValues } from '../../commands/clusters/up-options.ts';
import { upCommand } from '../../commands/clusters/up.ts';
import { pickModeOptions } from '../../commands/shared/mode-options.ts';
import { multiply, type Choice, type Settings, type Varied } from './settings.ts';
import { applySettings } from './story-options.ts';
import type { Story } from './story.ts';

export interface PlannedRow {
  /** Its value of each `--vary`. */
  readonly choices: readonly Choice[];
  /** With those of `--set`. */
  readonly settings: Settings;
  /** The story with these settings. */
  readonly story: Story;
  /** Why the row cannot run, as a sentence; null if it can. */
  readonly misfit: string | null;
  /** Sentences about what differs in this row although no setting says so. */
  readonly remarks: readonly string[];
  /** How many cores a run needs for itself: one for three built-in nodes, and two for three database servers. */
  readonly cores: number;
}

/** 200 rows of three runs of ten seconds take 100 minutes with one job. */
const maxRows = 200;

/** Throws `usage` for an invalid value or if no row can run, and `engine-missing`. */
export async function planRows(
  context: Context,
  story: Story,
  varied: readonly Varied[],
  fixed: Settings,
): Promise<readonly PlannedRow[]> {
  const rowCount = varied.reduce((product, { choices }) => product * choices.length, 1);
  if (rowCount > maxRows)
    throw usageError(
      'compare',
      `These settings give ${rowCount} rows; the limit is ${maxRows}. Vary fewer at a time.`,
    );

  const rows: PlannedRow[] = [];
  for (const choices of multiply(varied)) {
    const settings = Object.fromEntries(
      [fixed, ...choices.map((choice) => choice.settings)].flatMap(Object.entries),
    );
    rows.push({ choices, settings, ...(await planRow(context, story, settings)) });
  }

  for (const choice of varied.flatMap(({ choices }) => choices)) {
    const withChoice = rows.filter(({ choices }) => choices.includes(choice));
    if (withChoice.some(({ misfit }) => misfit === null)) continue;
    if (!(await fitsAnyKind(context, withChoice[0]!.story, choice.settings)))
      throw usageError('compare', withChoice[0]!.misfit!);
  }

  const runnable = rows.filter(({ misfit }) => misfit === null);
  if (runnable.length === 0) throw usageError('compare', rows[0]!.misfit!);
  for (const options of runnable.map((row) => readUpOptions(row.story)))
    await requireInstallation(chooseKind('', options, null).engine, process.env, options.engine);
  return rows;
}

async function planRow(
  context: Context,
  original: Story,
  settings: Settings,
): Promise<Pick<PlannedRow, 'story' | 'misfit' | 'remarks' | 'cores'>> {
  const withAllOptions = applySettings(original, settings);
  try {
    // A story is written for one mode and engine. In another, the options that do not exist there are left out.
    const kind = chooseKind('', readUpOptions(withAllOptions), null);
    const isOtherKind = 'mode' in settings || 'engine' in settings;
    const dropped = Object.keys(pickModeOptions(readUpOptions(original))).filter(
      (name) =>
        isOtherKind && !(name in settings) && !kind.descriptor.options.some((option) => option.name === name),
    );

    const story = applySettings(original, settings, dropped);
    const spec = await specifyNewCluster(context, kind, readUpOptions(story));
    checkClients(story, spec);
    const remarks = dropped.map((name) => `There is no \`--${name}\` here, so the story runs without it.`);
    const cores = Math.ceil(spec.nodes.length / 3) * (kind.engine.database === null ? 1 : 2);
    return { story, misfit: null, remarks: [...remarks, ...describeOwnDefaults(kind, spec)], cores };
  } catch (error) {
    if (!hasErrorCode(error, 'usage', 'unsupported')) throw error;
    return {
      story: withAllOptions,
      misfit: describeError(error).what.replace(/--mode (\S+)\.$/, '`--set mode=$1`.'),
      remarks: [],
      cores: 0,
    };
  }
}

/** Whether some engine takes these settings in some mode, with the nodes of this story. */
async function fitsAnyKind(context: Context, story: Story, settings: Settings): Promise<boolean> {
  const otherOptions = [...Object.keys(pickModeOptions(readUpOptions(story))), 'preset'];
  const withoutModeOptions = applySettings(story, {}, otherOptions);
  for (const { name: engine, modes } of engines)
    for (const mode of Object.keys(modes))
      if ((await planRow(context, withoutModeOptions, { engine, mode, ...settings })).misfit === null)
        return true;
  return false;
}

function readUpOptions({ up }: Story): StartValues {
  return parseWords(upCommand, up.words.slice(1)).input.options as StartValues;
}

/** What `load` checks only on a running cluster, such as the name of a node or a region. */
function checkClients({ load }: Story, spec: ClusterSpec): void {
  const { options } = parseWords(loadCommand, load.words.slice(1)).input;
  const asked = planOf('shop', options as Parameters<typeof planOf>[1], 0, true);
  listClientRegions(asked, spec);

  const { read, region } = asked;
  const regions = regionNames(spec.regions);
  const isNamed = (word: string): boolean =>
    word.startsWith('@') || [...spec.nodes, ...regions].includes(word);
  if (read !== null && parseReadPolicy(read).kind === 'node' && !isNamed(read))
    throw usageError(
      'compare',
      `--read is ${JSON.stringify(read)}; expected ${policyWords.join(', ')}, or a node.`,
    );
  if (region !== null && !regions.includes(region))
    throw usageError('compare', `--region is ${JSON.stringify(region)}, and the story has no such region.`);
}

/** The defaults in which an engine differs from the built-in nodes. Log options are skipped, because they affect no figure. */
function describeOwnDefaults(
  { engine, descriptor }: ClusterKind,
  { options, nodes }: ClusterSpec,
): readonly string[] {
  return descriptor.options.flatMap((option) => {
    const { name, summary } = option;
    const builtIn = findMode(descriptor.name)?.options.find((other) => other.name === name);
    if (builtIn === undefined || name in options || name.startsWith('log')) return [];
    const [own, usual] = [defaultOf(option, nodes), defaultOf(builtIn, nodes)];
    return own === usual
      ? []
      : [
          `${engine.title} defaults to \`${name}=${own}\`, and the built-in nodes to \`${usual}\` (${summary}).`,
        ];
  });
}
