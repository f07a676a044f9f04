import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { listDefaultFiles, readServices } from '../../../../src/app/project/init/compose.ts';
import { installed } from '../../../support/installed.ts';
import { enterProject } from '../../../support/project.ts';

const db = (fields: string) => `services:\n  db: { ${fields} }\n`;
const image = (name: string) => db(`image: "${name}"`);
const profiles = `services:\n  db: { image: "postgres:18" }\n  old: { image: mysql, profiles: [import] }\n`;

/** Each project, and the images that Compose starts in it. */
const projects: [string, Record<string, string>, string[]][] = [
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
];

test.for(projects)('init finds the images that start with %s', ([, files, images]) => {
  enterProject(files);
  const { started } = readServices(listDefaultFiles('.'), '.');
  expect(started.map((service) => service.image).toSorted()).toEqual(images);
});

describe.runIf(installed(['docker-compose'], 'micromamba install -c conda-forge docker-compose'))(
  'Compose',
  () => {
    test.for(projects)('starts the same images with %s', async ([, files, images]) => {
      enterProject(files);
      const { stdout } = await execa('docker-compose', ['-p', 'shop', 'config', '--images'], { lines: true });
      expect(stdout.toSorted()).toEqual(images);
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
