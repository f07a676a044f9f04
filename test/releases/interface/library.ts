/** Reads the types of the library from the declarations that a build publishes. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isTypeAliasDeclaration, type Node } from 'typescript/ast';
import { SymbolFlags } from 'typescript/sync';
import { InterfaceRecord } from './record.ts';
import { TypeWalker, withProject } from './types.ts';

/** The file that `import 'replab'` leads to, for the compiler (`types`) or for Node.js (`default`). */
export function findLibraryEntry(checkout: string, condition: 'types' | 'default'): string {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as {
    exports: { '.': Record<typeof condition, string> };
  };
  return join(checkout, exports['.'][condition]);
}

/** Writes the settings of a user's project with these files into `dir`, and returns their path. */
export function writeUserConfig(dir: string, entry: string, files: readonly string[]): string {
  const path = join(dir, 'tsconfig.json');
  const compilerOptions = {
    strict: true,
    noEmit: true,
    // The declarations must compile in a project that lacks the types of Node.js.
    types: [],
    skipDefaultLibCheck: true,
    module: 'nodenext',
    target: 'esnext',
    paths: { replab: [entry] },
  };
  writeFileSync(path, JSON.stringify({ compilerOptions, files }));
  return path;
}

export function readLibraryTypes(entry: string): InterfaceRecord {
  const dir = mkdtempSync(join(tmpdir(), 'replab-user-'));
  try {
    // A program that names each export gets the defaults of its type parameters, as a user does.
    const file = join(dir, 'uses.mts');
    const config = writeUserConfig(dir, entry, [entry, file]);
    const uses = listExports(config, entry).map(([name, use]) => `type ${name} = ${use};`);
    writeFileSync(file, ["import type * as replab from 'replab';", ...uses].join('\n'));
    return withProject(config, ({ program, checker }) => {
      const record = new InterfaceRecord();
      const walker = new TypeWalker(checker, record, (type) =>
        type.getSymbol()?.name === 'Cluster' ? 'Cluster' : undefined,
      );
      program.getSourceFile(file)!.forEachChild((node: Node) => {
        if (isTypeAliasDeclaration(node))
          walker.add(node.name.text.replace('_', ' '), checker.getTypeFromTypeNode(node.type));
      });
      return record;
    });
  } finally {
    rmSync(dir, { recursive: true });
  }
}

function listExports(config: string, entry: string): (readonly [name: string, use: string])[] {
  return withProject(config, ({ program, checker }) =>
    checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry)!)!)
      .flatMap((symbol) => {
        const { name } = symbol;
        const { flags } = symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
        return [
          ...(flags & SymbolFlags.Type ? [[`type_${name}`, `replab.${name}`] as const] : []),
          ...(flags & SymbolFlags.Value ? [[`value_${name}`, `typeof replab.${name}`] as const] : []),
        ];
      }),
  );
}
