/**
 * A chunk copies the values that it imports, so it would miss a later assignment to one of them. esbuild finds such
 * assignments: this check declares each export of a chunk as a constant, and counts esbuild's complaints.
 *
 * The check also assigns to each export once itself. An export must get exactly that one complaint, so a declaration that
 * the patterns miss fails the build too.
 */
import { transform } from 'esbuild';

const declaration = /^(?:(?:var|let) |((?:async )?function\*?|class) )([\w$]+|[{[])/gm;
const complaints: ReadonlySet<string> = new Set(['assign-to-constant', 'assign-to-import']);

/** `text` is a chunk as esbuild prints it, and `exported` has the local names of its exports. */
export async function refuseChangingExports(text: string, exported: ReadonlySet<string>): Promise<void> {
  const strict = text.replaceAll(
    declaration,
    (whole, keyword: string | undefined, name: string, at: number) => {
      if (!exported.has(name) && name !== '{' && name !== '[') return whole;
      if (keyword !== undefined) return `const ${name} = ${keyword} `;
      return text[at + whole.length] === ';' ? `const ${name} = 0` : `const ${name}`;
    },
  );
  const probes = [...exported].map((name) => `${name} = 0;\n`).join('');
  const { warnings } = await transform(`${strict}\n${probes}`);
  const assigned = Map.groupBy(
    warnings.filter(({ id }) => complaints.has(id)),
    (warning) => /"(.*)"/.exec(warning.text)![1],
  );
  for (const name of exported) {
    const found = assigned.get(name) ?? [];
    if (found.length === 1) continue;
    // esbuild writes the path of a module above its code.
    const above = strict.split('\n', found[0]?.location?.line ?? 0);
    const module = above.findLast((line) => /^\/\/ \S+$/.test(line))?.slice(3) ?? 'a chunk';
    throw new Error(
      `The export ${name} of ${module} may change, and other chunks would not see that. Export a constant or a function.`,
    );
  }
}
