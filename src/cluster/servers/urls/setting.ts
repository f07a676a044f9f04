import { inputLimits } from '../../../lib/input-limits.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { readUserFile } from '../../user-files/read.ts';
import { UrlError } from './url-parts.ts';

/** A setting of a connection, from a URL or the environment, such as `{ value: 'require', from: 'sslmode' }`. */
export interface Setting {
  readonly value: string;
  /** The name of the parameter or the variable, for errors. */
  readonly from: string;
}

/** An empty value counts as none. */
export function findSetting(source: Readonly<Record<string, unknown>>, from: string): Setting | undefined {
  const value = source[from];
  return typeof value === 'string' && value !== '' ? { value, from } : undefined;
}

/** The choice that the setting names, in any case. Throws if it names none. */
export function chooseValue<const T extends string>(
  setting: Setting | undefined,
  choices: readonly T[],
): T | undefined {
  if (setting === undefined) return undefined;
  const choice = choices.find((one) => one.toLowerCase() === setting.value.toLowerCase());
  if (choice !== undefined) return choice;
  throw new UrlError(
    `has a value of ${setting.from} that replab cannot follow. It takes ${choices.join(', ')}`,
  );
}

/** The text of the file that a setting such as `sslrootcert` names. */
export function readSettingFile({ value, from }: Setting): string {
  try {
    return readUserFile(value, inputLimits.certificate);
  } catch (error) {
    if (error instanceof ReplabError) throw error;
    throw new UrlError(
      `needs ${value} (${from}), which cannot be read: ${(error as NodeJS.ErrnoException).code}`,
    );
  }
}
