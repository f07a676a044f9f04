import { writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import {
  listDefaultFiles,
  readServices,
  readServiceTiers,
} from '../../../../src/app/commands/shared/project/compose.ts';
import { Project as InitProject } from '../../../../src/app/testing/init/project.ts';
import { installed } from '../../../support/installed.ts';
import { enterProject } from '../../../support/project.ts';

const db = (fields: string) => `services:\n  db: { ${fields} }\n`;
const image = (name: string) => db(`image: "${name}"`);
const profiles = `services:\n  db: { image: "postgres:18" }\n  old: { image: mysql, profiles: [import] }\n`;

const repeat = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index)).join('');

type Project = [kind: string, files: Record<string, string>, images: string[]];

/** Each project, and the images that Compose starts in it. */
const projects: Project[] = [
  ['the preferred name', { 'compose.yml': image('mysql'), 'compose.yaml': image('redis') }, ['redis']],
  [
    'the older names',
    { 'docker-compose.yaml': image('mysql'), 'docker-compose.yml': image('redis') },
    ['redis'],
  ],
  ['a variant', { 'docker-compose.yml': image('redis'), 'compose.ci.yml': image('mysql') }, ['redis']],
  [
    'an override',
    { 'docker-compose.yml': image('mysql'), 'compose.override.yaml': image('redis') },
    ['redis'],
  ],
  [
    'COMPOSE_FILE',
    {
      '.env': 'COMPOSE_FILE=a.yml:b.yml',
      'compose.yaml': image('etcd'),
      'a.yml': image('mysql'),
      'b.yml': image('redis'),
    },
    ['redis'],
  ],
  [
    'a key beside a merge',
    {
      'compose.yaml': `x-db: &db { image: mysql }\nservices:\n  a: { image: redis, <<: *db }\n  b: { <<: [*db] }`,
    },
    ['mysql', 'redis'],
  ],
  ['an alias', { 'compose.yaml': `x-image: &image redis\n${db('image: *image')}` }, ['redis']],
  [
    'an anchor that is defined again',
    { 'compose.yaml': `x-a: &a [&i mysql]\nx-b: &i redis\nx-c: *a\n${db('image: *i')}` },
    ['redis'],
  ],
  ['an inactive profile', { 'compose.yaml': profiles }, ['postgres:18']],
  [
    'an active profile',
    { 'compose.yaml': profiles, '.env': 'COMPOSE_PROFILES=a,import' },
    ['mysql', 'postgres:18'],
  ],
  [
    'a profile and a service that are reset',
    {
      'compose.yaml': profiles,
      'compose.override.yml': 'services:\n  db: !reset null\n  old: { profiles: !reset [] }',
    },
    ['mysql'],
  ],
  [
    'the tags of an override',
    {
      'compose.yaml': `services:\n  a: { image: mysql }\n  b: { image: etcd, profiles: [x] }\n  c: { image: redis, profiles: [x] }`,
      'compose.override.yml':
        'services:\n  a: !reset {}\n  b: !override { image: postgres }\n  c: { profiles: [] }',
    },
    ['postgres'],
  ],
  [
    'variables',
    {
      'compose.yaml': image('${REGISTRY}${NAME:-postgres}:${TAG:-${MAJOR-15}}${SLIM:+-alpine}'),
      '.env': `NAME=\nexport V="18" # newest\r\nMAJOR=\${V}.1\nSLIM='1'`,
    },
    ['postgres:18.1-alpine'],
  ],
  [
    'an include with its own .env',
    {
      'compose.yaml': 'include: [infra/db.yaml]\nservices:\n  cache: { image: redis }',
      'infra/db.yaml': image('${NAME}:${TAG}'),
      'infra/.env': 'NAME=postgres\nTAG=15',
      '.env': 'TAG=16',
    },
    ['postgres:16', 'redis'],
  ],
  [
    'an include of several files',
    {
      'compose.yaml': 'include:\n  - { path: [a/db.yaml, b.yaml], env_file: tags.env }',
      'a/db.yaml': image('mysql'),
      'b.yaml': image('redis:${TAG}'),
      'tags.env': 'TAG=8',
    },
    ['redis:8'],
  ],
  [
    'a chain of extends',
    {
      'compose.yaml': db('extends: { file: a/base.yaml, service: sql }'),
      'a/base.yaml':
        'services:\n  sql: { extends: pg }\n  pg: { extends: { file: db.yaml, service: db } }\n  x: { image: mysql }',
      'a/db.yaml': image('postgres:17'),
    },
    ['postgres:17'],
  ],
  [
    'a merge key with its tag, as yq writes it',
    { 'compose.yaml': `x-db: &db { image: redis }\n${db('!!merge <<: *db')}` },
    ['redis'],
  ],
  [
    'a second document',
    {
      'compose.yaml': `x-new: &new redis\n${profiles}---\n${db('image: *new')}  old: { profiles: !reset [] }`,
    },
    ['mysql', 'redis'],
  ],
  [
    'an extends of a file with several documents',
    {
      'compose.yaml': db('extends: { file: base.yaml, service: db }'),
      'base.yaml': `${image('mysql')}---\n${image('redis')}---\nservices:\n  x: { image: etcd }`,
    },
    ['redis'],
  ],
  [
    'a .env beside the file of COMPOSE_FILE',
    {
      '.env': 'COMPOSE_FILE=deploy/db.yml\nMAJOR=11',
      'deploy/.env': 'NAME=mariadb\nMAJOR=10\nTAG=${MAJOR}.4\nCOMPOSE_PROFILES=cache',
      'deploy/db.yml': `${image('${NAME:-postgres}:${TAG}')}  cache: { image: redis, profiles: [cache] }`,
    },
    ['mariadb:11.4', 'redis'],
  ],
  [
    'a .env beside only the second file of COMPOSE_FILE',
    {
      '.env': 'COMPOSE_FILE=a.yml:deploy/db.yml',
      'a.yml': image('mysql'),
      'deploy/.env': 'NAME=mariadb',
      'deploy/db.yml': image('${NAME:-postgres}'),
    },
    ['postgres'],
  ],
  [
    'COMPOSE_PATH_SEPARATOR',
    {
      '.env': 'COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE=a.yml;b.yml',
      'a.yml': image('mysql'),
      'b.yml': image('redis'),
    },
    ['redis'],
  ],
  [
    'assignments inside quoted values of .env',
    {
      '.env': `T=17\nA="a \\"\nT=14\n" # comment\nB= 'b\nT=13\n'\nN=postgres`,
      'compose.yaml': image('${N}:${T}'),
    },
    ['postgres:17'],
  ],
  ...['', 'null', '~'].map((nothing): Project => [
    `"image: ${nothing}" in the override`,
    { 'compose.yaml': image('redis'), 'compose.override.yaml': `services:\n  db:\n    image: ${nothing}\n` },
    ['redis'],
  ]),
  [
    '520 services',
    { 'compose.yaml': `${image('redis')}${repeat(519, (index) => `  s${index}: { extends: db }\n`)}` },
    Array.from({ length: 520 }, () => 'redis'),
  ],
];

test.for(projects)('init finds the images that start with %s', ([, files, images]) => {
  enterProject(files);
  const { started } = readServices(listDefaultFiles('.'), '.');
  expect(started.map((service) => service.image).toSorted()).toEqual(images);
});

const mistakes: [kind: string, text: string, message: string][] = [
  [
    'an unclosed quote',
    'services:\n  a:\n    user: "a\n  b:\n    image: "redis"\n',
    'line 3: This is not valid YAML. Missing closing "quote',
  ],
  [
    'an unclosed list',
    'services:\n  a:\n    command: [a\n  b:\n    image: redis\n',
    'line 4: This is not valid YAML. Flow sequence',
  ],
  ['an empty second document', `${image('redis')}---\n`, 'second document'],
  [
    'a repeated key in the second document',
    `${image('redis')}---\n${db('image: a, image: b')}`,
    'not valid YAML',
  ],
  ['an alias without an anchor', db('image: *secret'), 'has an alias that cannot be resolved'],
  ['an alias inside its anchor', `x-a: &a [*a]\n${image('redis')}`, 'has an alias that cannot be resolved'],
  ['a fence of Markdown', `\`\`\`yaml\n${image('redis')}\`\`\`\n`, 'line 1: Remove this fence of Markdown'],
];

test.for(mistakes)('init refuses %s', ([, text, message]) => {
  enterProject({ 'compose.yaml': text });
  expect(() => readServices(['compose.yaml'], '.')).toThrow(message);
});

test('init names the line of invalid YAML that only Compose tolerates', () => {
  enterProject({ 'compose.yaml': 'services:\n  a:\n    command: ["a",\n    "b"]\n    image: redis\n' });
  const project = new InitProject();
  expect(readServiceTiers('.', project.paths, project.warnOfUnreadable).flat()).toEqual([]);
  expect(project.hasSkippedFile).toBe(true);
  expect([...project.warnings]).toEqual([
    expect.stringContaining('init skips compose.yaml: compose.yaml, line 4: This is not valid YAML.'),
  ]);
});

test('the variables of an included project are not left out for their encoding', () => {
  enterProject({ 'compose.yaml': 'include: [{ path: a.yaml, env_file: vars }]', 'a.yaml': image('${NAME}') });
  writeFileSync('vars', '# café\nNAME=redis', 'latin1');
  expect(() => readServices(['compose.yaml'], '.')).toThrow('vars names. It is not valid UTF-8');
});

describe.runIf(installed(['docker-compose'], 'micromamba install -c conda-forge docker-compose'))(
  'Compose',
  () => {
    test.for(projects)('starts the same images with %s', async ([, files, images]) => {
      enterProject(files);
      const { stdout } = await execa('docker-compose', ['-p', 'shop', 'config', '--images'], { lines: true });
      expect(stdout.toSorted()).toEqual(images);
    });

    test.for(mistakes)('refuses %s too', async ([, text]) => {
      enterProject({ 'compose.yaml': text });
      await expect(execa('docker-compose', ['-p', 'shop', 'config'])).rejects.toThrow('exit code');
    });
  },
);

test.for([{ 'compose.yaml': 'include: [compose.yaml]' }, { 'compose.yaml': db('extends: db') }])(
  'a cycle is refused: %j',
  (files) => {
    enterProject(files);
    expect(() => readServices(['compose.yaml'], '.')).toThrow('has a cycle');
  },
);

test.for([
  (next: string) => `include: [${next}, ${next}]`,
  (next: string) => `---\n${db(`extends: { file: ${next}, service: db }`)}`.repeat(2),
])('files that each refer twice to the next one are refused: %#', (refer) => {
  const files: Record<string, string> = { '40.yaml': image('redis') };
  for (let level = 0; level < 40; level += 1) files[`${level}.yaml`] = refer(`${level + 1}.yaml`);
  enterProject(files);
  expect(() => readServices(['0.yaml'], '.')).toThrow('too many services');
});

test('a .env with 20,000 variables is read in time', () => {
  enterProject({
    '.env': repeat(20_000, (index) => `V${index}=17\n`),
    'compose.yaml': image('postgres:${V19999}'),
  });
  expect(readServices(['compose.yaml'], '.').started[0]?.image).toBe('postgres:17');
});

test('60,000 aliases are read in time', () => {
  enterProject({ 'compose.yaml': `x-a: &a redis\nx-b: [${'*a,'.repeat(60_000)}]\n${db('image: *a')}` });
  expect(readServices(['compose.yaml'], '.').started[0]?.image).toBe('redis');
});

test('aliases that each double the one before are refused', () => {
  const levels = repeat(40, (level) => `x-${level + 1}: &a${level + 1} { <<: [*a${level}, *a${level}] }\n`);
  enterProject({ 'compose.yaml': `x-0: &a0 {}\n${levels}` });
  expect(() => readServices(['compose.yaml'], '.')).toThrow('has an alias that cannot be resolved');
});
