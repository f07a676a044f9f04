/** Collects the notices of bundled packages: their licences demand a notice in every copy of their code. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The notices of the packages that `inputs` belong to. `inputs` are paths of files, relative to `root`. Throws if a
 * package has no licence text with a copyright line.
 */
export function collectNotices(root: string, inputs: readonly string[]): string {
  // The last `node_modules` of a path counts, because npm nests a package in another one when versions conflict.
  const folders = inputs.flatMap(
    (input) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)?.[0] ?? [],
  );
  const notices = [...new Set(folders)].map((folder) => readNotice(root, folder));
  return [...new Set(notices)].toSorted().join('\n----\n\n');
}

function readNotice(root: string, folder: string): string {
  const dir = join(root, folder);
  const { name, version, license } = JSON.parse(readText(join(dir, 'package.json'))) as Record<
    string,
    string
  >;
  // This repository keeps the text for a package that is published without it, or without its copyright line.
  const kept = `.config/licenses/${name}.txt`;
  const texts = [
    readFiles(dir, /^(?:licen[cs]e|copying)/i),
    licenseSection(readFiles(dir, /^readme/i)),
    existsSync(join(root, kept)) ? readText(join(root, kept)) : '',
  ];
  const text = texts.find((one) => /^\W*Copyright\b/m.test(one));
  if (text === undefined) {
    throw new Error(
      `${folder} is bundled, but has no licence text with a copyright line. Put both in ${kept}.`,
    );
  }
  const parts = [`${name} ${version} (${license})`, text, readFiles(dir, /^(?:notice|third.party)/i)];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

/** The section on the licence in a README, if it has the terms and not only their name. */
function licenseSection(readme: string): string {
  const section = /^#+ *licen[cs]e\b.*\n([^]*?)(?=^#|(?![^]))/im.exec(readme)?.[1] ?? '';
  return /copyright/i.test(section) && /permission|redistribution/i.test(section) ? section.trim() : '';
}

function readFiles(dir: string, names: RegExp): string {
  const files = readdirSync(dir, { withFileTypes: true }).filter(
    (one) => one.isFile() && names.test(one.name),
  );
  return files
    .map(({ name }) => readText(join(dir, name)))
    .join('\n\n')
    .trim();
}

function readText(path: string): string {
  return readFileSync(path, 'utf8').trim();
}
