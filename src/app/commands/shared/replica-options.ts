import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { levelForm, levelOf, levelsText, levelWords } from '../../../replication/requests/levels.ts';
import { replicationModes } from '../../../replication/modes.ts';
import type { Accepted } from '../../../replication/requests/accepted.ts';
import type { Option } from '../../cli/command.ts';
import { nodeWords } from '../../cli/cluster-words.ts';
import { ofPlaceholder } from '../../cli/completes.ts';
import { withCompletion, flag, text, UsageError } from '../../cli/params.ts';

function levelOption(summary: string): Option<string | null> {
  return withCompletion(
    ofPlaceholder(levelForm)!,
    text(levelForm, `${summary} (${modesWith('level')})`, parseLevel),
  );
}

function parseLevel(word: string): string {
  if (levelOf(word, 1) !== null) return word;
  throw new UsageError(levelsText, levelWords);
}

/** The modes that understand this part of a request, for help. */
function modesWith(part: Accepted['parts'][number]): string {
  return replicationModes
    .filter(({ accepted }) => accepted.parts.includes(part))
    .map(({ name }) => name)
    .join(', ');
}

/** `--w`, an option for writes of one key. */
export const writeLevel = levelOption('how many replicas must acknowledge the write');

/** The options that choose the replicas for a read. */
export const replicaOptions = {
  r: levelOption('how many replicas must respond'),
  replicas: withCompletion(
    nodeWords,
    text(
      'NODE,…',
      `read only these replicas of the key, and wait for all of them unless --r is given (${modesWith('replicas')})`,
    ),
  ),
  all: flag(`show the versions that each replica has (${modesWith('replicas')})`),
};

/** Throws `unsupported` if one of these options was given, and the mode of the cluster does not have them. */
export function refuseReplicaOptions(
  given: Readonly<Record<string, unknown>>,
  { name: cluster, spec, kind }: ClusterConnection,
): void {
  const isLeftOut = (value: unknown): boolean => value === undefined || value === null || value === false;
  const option = Object.keys(given).find((name) => !isLeftOut(given[name]));
  if (option === undefined || kind.descriptor.accepted.parts.includes('level')) return;
  const hasSync = kind.descriptor.options.some(({ name }) => name === 'sync');
  const instead =
    option === 'w'
      ? `${hasSync ? 'the setting `sync`' : spec.program ? 'your program' : 'the mode'} says how many nodes a write waits for`
      : 'one node answers a read, and `--read` says which one';
  const detail = `The mode ${spec.mode} has no option \`--${option}\`: ${instead}`;
  throw new ReplabError('unsupported', { cluster, detail, advice: `Leave out \`--${option}\`.` });
}
