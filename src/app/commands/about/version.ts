import { defineCommand } from '../../cli/command.ts';
import packageJson from '../../../../package.json' with { type: 'json' };

export const versionCommand = defineCommand({
  name: 'version',
  summary: 'print the versions of replab, Node.js and SQLite',
  args: {},
  options: {},
  examples: [{ run: 'replab version', does: 'print the versions, for a bug report' }],
  run: () => {
    const { version: replab } = packageJson;
    const { node, sqlite } = process.versions;
    return Promise.resolve({
      kind: 'document',
      json: {
        schema: 'replab.version/1',
        replab,
        node,
        sqlite: sqlite ?? null,
        platform: `${process.platform}-${process.arch}`,
      },
      text: () =>
        `replab ${replab} (Node.js ${node}, SQLite ${sqlite ?? 'unknown'}, ${process.platform}-${process.arch})`,
    });
  },
});
