/** A script, a lab, a dump and a replab.yaml, saved in the ways that editors and shells save them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { tempDir } from '../support/until.ts';
import { reusedCluster, shell } from './replab.ts';

const cluster = reusedCluster();

type Encode = (text: string) => Buffer;

const crlf = (text: string): string => text.replaceAll('\n', '\r\n');
const accepted: Readonly<Record<string, Encode>> = {
  'UTF-8 with a BOM and CRLF': (text) => Buffer.from(`\uFEFF${crlf(text)}`),
  'UTF-16LE with a BOM and CRLF': (text) => Buffer.from(`\uFEFF${crlf(text)}`, 'utf16le'),
  'UTF-16BE with a BOM': (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
};
const refused: Readonly<Record<string, Encode>> = {
  'Latin-1': (text) => Buffer.from(text, 'latin1'),
  'UTF-16 without a BOM': (text) => Buffer.from(text, 'utf16le'),
};

const script = 'put drink café\nget drink\n';
const lab = '---\ntitle: Café\n---\n\n```replab\nup\nput drink café\n```\n';
const dump = "create table drinks (name text primary key);\ninsert into drinks values ('café');\n";
const options = 'nodes: 1\ntest: echo café\n';

function save(name: string, bytes: Buffer): string {
  const path = join(tempDir(), name);
  writeFileSync(path, bytes);
  return path;
}

describe.for(Object.entries(accepted))('in %s', ([, encode]) => {
  test('a lab has its title and commands', async () => {
    expect(await shell().json('lab', 'show', save('a.md', encode(lab)))).toMatchObject({
      title: 'Café',
      source: lab,
    });
  });

  test('a replab.yaml gives its command', async () => {
    const cwd = join(save('replab.yaml', encode(options)), '..');
    expect(await shell().run(['run', '--check', 'no-unused-cluster'], { cwd })).toMatchObject({
      exit: 0,
      stdout: 'café\n',
    });
  });
});

describe.for(Object.entries(refused))('in %s', ([, encode]) => {
  const refusalOf = (name: string) => ({
    exit: 3,
    stderr: expect.stringMatching(`${name}[^]*is not valid UTF-8 text[^]*Save it as plain text in UTF-8`),
  });

  test('a script is refused', async () => {
    const ran = await shell().run(['shell'], { input: encode(script) });
    expect(ran).toMatchObject(refusalOf('Standard input'));
  });

  test('a lab is refused', async () => {
    expect(await shell().say(['lab', 'show', save('a.md', encode(lab))])).toMatchObject(refusalOf('a.md'));
  });

  test('a dump is refused', async () => {
    expect(await shell().say(['up', '--init', save('a.sql', encode(dump))])).toMatchObject(
      refusalOf('a.sql'),
    );
  });

  test('a replab.yaml is refused', async () => {
    const cwd = join(save('replab.yaml', encode(options)), '..');
    expect(await shell().run(['run', '--check', 'no-unused-cluster'], { cwd })).toMatchObject(
      refusalOf('replab.yaml'),
    );
  });
});

describe.for(Object.entries(accepted))('in %s', ([, encode]) => {
  test('a script writes its value', async () => {
    const own = await cluster('--nodes', '1');
    expect(await own.run(['shell'], { input: encode(script) })).toMatchObject({ exit: 0 });
    expect(await own.json('get', 'drink')).toMatchObject({ value: 'café' });
  });

  test('a dump inserts its row', async () => {
    const own = await cluster('--nodes', '1');
    // The second transaction makes it a dump, which is read in pieces, and not one request.
    const path = save('a.sql', encode(`BEGIN;\n${dump}COMMIT;\nBEGIN;\nCOMMIT;\n`));
    expect(await own.json('sql', '--file', path)).toMatchObject({ kind: 'load' });
    expect(await own.json('sql', 'select name from drinks')).toMatchObject({ value: 'café' });
  });
});
