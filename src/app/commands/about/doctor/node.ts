import type { Check, MachineFinding } from './check.ts';

export const nodeCheck: Check = {
  title: 'Node.js',
  look: ({ env }) => [version(), ...nodeOptions(env['NODE_OPTIONS'] ?? '')],
};

function version(): MachineFinding {
  const { node: running, sqlite } = process.versions;
  if (sqlite === undefined) {
    return {
      level: 'trouble',
      what: `Node.js ${running} at ${process.execPath} was built without node:sqlite, which replab needs.`,
      fix: 'Install one from https://nodejs.org.',
    };
  }
  return { level: 'ok', what: `Node.js ${running} with SQLite ${sqlite}, at ${process.execPath}.` };
}

/** Every node and supervisor inherits these options. */
function nodeOptions(options: string): readonly MachineFinding[] {
  if (/--inspect/.test(options)) {
    return [
      {
        level: 'trouble',
        what: `NODE_OPTIONS is "${options}": every node of a cluster would open the same debugger port.`,
        fix: 'Unset NODE_OPTIONS before `replab up`.',
      },
    ];
  }
  return options.trim() === ''
    ? []
    : [{ level: 'note', what: `NODE_OPTIONS is "${options}", for every node of a cluster too.` }];
}
