import type { Engine } from '../../../../cluster/servers/kind.ts';

/** The fix for a program that has not connected, as clauses. The engine is null with `--upstream`. */
export function adviseOnConnecting(engine: Engine | null): string {
  if (engine === null)
    return 'map the variables that have the address of the database with `env`, as in `--env DB_URL` or `--env DB_PORT=port`; for a URL, --upstream needs a URL too; look for that address in its configuration too';
  return `let the program read ${engine.variables.url}, or map its own variables with \`env\`; look for an address in its configuration, and for a loader or task runner that overrides the environment`;
}
