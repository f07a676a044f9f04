import type { Engine } from '../../../cluster/servers/kind.ts';
import { readSettingValue } from '../../../cluster/servers/setting-table.ts';
import type { Style } from '../../../lib/style.ts';

/** A setting of the server that replab changes, with its value under the default options. */
export interface ChangedSetting {
  readonly name: string;
  readonly value: string;
  readonly why: string;
  /** The options with which it applies; null: always. */
  readonly when: string | null;
  /** `--config` refuses it. */
  readonly owned: boolean;
}

export async function listChangedSettings(engine: Engine): Promise<readonly ChangedSetting[]> {
  const { options } = Object.values(engine.modes)[0]!.descriptor;
  const defaults = Object.fromEntries(options.map(({ name, fallback }) => [name, fallback]));
  const table = await engine.loadSettingTable?.();
  return (table?.groups ?? []).flatMap(({ when, rows }) =>
    rows.map((row) => ({
      name: row.name,
      value: readSettingValue(row, defaults),
      why: row.why,
      when,
      owned: row.owned !== undefined,
    })),
  );
}

/** Paragraphs for people. Settings with the same reason stand together above it. */
export function describeChangedSettings(all: readonly ChangedSetting[], style: Style): readonly string[] {
  return [...Map.groupBy(all, ({ when }) => when)].map(([when, group]) =>
    [
      when === null
        ? `${style.bold('Settings of the server that replab changes')} (--config overrides those without *)`
        : style.bold(`Also with ${when}`),
      ...[...Map.groupBy(group, ({ why }) => why)].flatMap(([why, same]) => [
        ...same.map(({ name, value, owned }) => `  ${name} = ${value || "''"}${owned ? ' *' : ''}`),
        `      ${style.dim(why)}`,
      ]),
    ].join('\n'),
  );
}
