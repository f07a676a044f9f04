/**
 * Reads the two files in which libpq looks up parts of a connection: the password file (~/.pgpass), with lines such as
 * `localhost:5432:*:ann:secret`, and the service file (~/.pg_service.conf), with sections such as `[shop]`.
 */
import { existsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { findSetting, readSettingFile, type Setting } from '../../../cluster/servers/urls/setting.ts';
import { splitAtFirst, UrlError } from '../../../cluster/servers/urls/url-parts.ts';

/** A file that libpq reads by default, if the user has it. */
export function findHomeFile(env: NodeJS.ProcessEnv, name: string): Setting | undefined {
  const value = join(env['HOME'] || homedir(), name);
  return existsSync(value) ? { value, from: 'a default of psql' } : undefined;
}

/** `wanted`: host, port, database and user. The first line that fits them counts. */
export function searchPasswordFile(
  file: Setting | undefined,
  wanted: readonly string[],
): { readonly password: string | null; readonly hint?: string } {
  if (file === undefined) return { password: null };
  const stats = existsSync(file.value) ? statSync(file.value) : null;
  if (stats?.isFile() !== true) return { password: null, hint: `${file.value} is not a file` };
  if ((stats.mode & 0o077) !== 0)
    return { password: null, hint: `${file.value} is ignored until \`chmod 600\` makes it private` };
  for (const line of readSettingFile(file).split(/\r?\n/)) {
    // A backslash escapes a colon, and an unescaped * matches anything.
    const fields = [...line.matchAll(/(?:^|:)((?:\\.?|[^:\\])*)/g)].map(([, field]) => field!);
    const plain = fields.map((field) => field.replaceAll(/\\(.)/g, '$1'));
    if (fields.length > 4 && wanted.every((value, i) => fields[i] === '*' || plain[i] === value))
      return { password: plain[4] || null, hint: `the password is from ${file.value}` };
  }
  return { password: null, hint: `no line of ${file.value} fits` };
}

/** The parameters of a section of the connection service file. */
export function readService(service: Setting, env: NodeJS.ProcessEnv): Readonly<Record<string, string>> {
  const shared = join(env['PGSYSCONFDIR'] || '/etc/postgresql-common', 'pg_service.conf');
  const files = [
    findSetting(env, 'PGSERVICEFILE') ?? findHomeFile(env, '.pg_service.conf'),
    existsSync(shared) ? { value: shared, from: service.from } : undefined,
  ];
  for (const file of files) {
    if (file === undefined) continue;
    const [, ...sections] = readSettingFile(file).split(/^[ \t]*\[/m);
    const section = sections.find((text) => text.startsWith(`${service.value}]`));
    if (section === undefined) continue;

    const [, ...lines] = section.split('\n').map((line) => line.trim());
    const pairs: [string, string][] = [];
    for (const line of lines) {
      if (line === '' || line.startsWith('#')) continue;
      const [name, value] = splitAtFirst(line, '=');
      if (value === null) throw new UrlError(`needs ${file.value}, but a line there is not NAME=VALUE`);
      pairs.push([name.trim(), value]);
    }
    // The first line for a parameter counts.
    return Object.fromEntries(pairs.toReversed());
  }
  throw new UrlError(`needs the section [${service.value}] (${service.from}), but no service file has it`);
}
