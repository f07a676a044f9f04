import type { EngineMode } from '../../../cluster/servers/kind.ts';
import type { Lagging } from '../../../cluster/servers/lagging.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { urlFormats } from '../clusters/url-formats.ts';

/** A feature for programs of the user. If the engine lacks it, `detail` says why. */
export interface EngineFeature {
  readonly name: string;
  readonly has: boolean;
  readonly detail: string;
}

export function listEngineFeatures(engine: EngineDescriptor): readonly EngineFeature[] {
  const { dumps, databaseNames: names, loadSettingTable, urlForms } = engine;
  const modes = Object.values(engine.modes);
  const hasJdbc = urlForms?.jdbc !== undefined;
  const lags = listLaggings(modes);
  return [
    offer('--init', dumps?.what, 'it has no files of statements; use --setup'),
    offer(
      '--database',
      names &&
        `${names.expected} (default ${names.fallback}${names.forPrograms === undefined ? '' : `; ${names.forPrograms} with run, --init or --setup`})`,
      'it has one space of keys',
    ),
    offer(
      '--config',
      loadSettingTable && 'a setting of the server, for all nodes or one',
      'its settings are the options above',
    ),
    offer('url --format', urlFormats.filter((format) => hasJdbc || !format.startsWith('jdbc')).join(', ')),
    ...(hasJdbc ? [] : [offer('url --format jdbc', undefined, 'it has no JDBC driver')]),
    ...lags.map(({ when, lagging }, i) =>
      offer(i === 0 ? 'lag' : `lag with ${when.join(' or ')}`, describeLagging(lagging)),
    ),
    ...(lags.some(({ lagging }) => lagging.needsMajority)
      ? [offer('lag --pause of a majority', undefined, 'the leader would step down')]
      : []),
    offer(
      'trap and sweep',
      engine.wire && 'lose a commit of your program, or the reply to it',
      'replab cannot find the commits in its protocol',
    ),
    offer(
      'dropped rows',
      engine.drops && `after a failover, \`run\` and \`lost\` name ${engine.drops}`,
      'replab cannot read its log',
    ),
    ...Object.entries(engine.lacks ?? {}).map(([name, why]) => offer(name, undefined, why)),
  ];
}

function offer(name: string, detail: string | undefined, whyNot = ''): EngineFeature {
  return { name, has: detail !== undefined, detail: detail ?? whyNot };
}

/** Each kind of lag, with the flags that lead to it. The first is that of the defaults. */
function listLaggings(modes: readonly EngineMode[]): readonly { when: string[]; lagging: Lagging }[] {
  const kinds = new Map<string, { when: string[]; lagging: Lagging }>();
  const add = (flag: string, lagging: Lagging): void =>
    void kinds.set(lagging.delay, { lagging, when: [...(kinds.get(lagging.delay)?.when ?? []), flag] });
  for (const mode of modes) {
    const usual = mode.lagging({});
    add(`--mode ${mode.descriptor.name}`, usual);
    for (const { name, placeholder } of mode.descriptor.options)
      for (const word of placeholder.split('|')) {
        const other = mode.lagging({ [name]: word });
        if (other.delay !== usual.delay) add(`--${name} ${word}`, other);
      }
  }
  return [...kinds.values()];
}

function describeLagging({ by, delay, pause, caveat }: Lagging): string {
  const effect = by === 'apply' ? 'receives at once and applies late' : 'receives late';
  return `a node ${effect}, by ${delay}; --pause uses ${pause}${caveat === undefined ? '' : `. ${caveat}`}`;
}
