import { expect, test } from 'vitest';
import { createSecretHider, hideSecrets } from '../../src/lib/command-secrets.ts';
import { quoteWord } from '../../src/lib/shell-words.ts';

test.for([
  ['app --password=test test', 'app --password=… test'],
  ['app --api-token test test', 'app --api-token … test'],
  ["app --secret 'a b' c", "app --secret '…' c"],
  ["app '--pwd=a b'", "app '--pwd=…'"],
  ["up --env 'API_TOKEN=a $b' --env DB_PWD==x", "up --env 'API_TOKEN=…' --env DB_PWD==…"],
  ['up --config n2:ldap_password=x', 'up --config n2:ldap_password=…'],
  ["sh -c 'PGPASSWORD=x psql; app --token y'", "sh -c 'PGPASSWORD=… psql; app --token …'"],
  [`sh -c 'A_SECRET="a b" env "B_SECRET=c d" app'`, `sh -c 'A_SECRET="…" env "B_SECRET=…" app'`],
  [`curl -H 'X-Token: a' -d '{"password":"b"}'`, `curl -H 'X-Token: …' -d '{"password":"…"}'`],
  ["app 'shop:p@ss@tcp(db)/shop' DSN=me:x@/shop", "app 'shop:…@tcp(db)/shop' DSN=me:…@/shop"],
  ["sh -c 'export PGPASSWORD=${PGPASSWORD:-x}'", "sh -c 'export PGPASSWORD=${PGPASSWORD:-…}'"],
  [String.raw`sh -c 'curl -d "{\"password\":\"x\"}"'`, String.raw`sh -c 'curl -d "{\"password\":\"…\"}"'`],
  ['curl -H X-Auth-Token:x -d user[password]=y', 'curl -H X-Auth-Token:… -d user[password]=…'],
  ["curl -H 'Authorization: Bearer x'", "curl -H 'Authorization: Bearer …'"],
  [`psql -c "alter role a password 'x'"`, `psql -c "alter role a password '…'"`],
  ['env DB_PASS=x API_KEY=y BYPASS=1 app', 'env DB_PASS=… API_KEY=… BYPASS=1 app'],
  ["app 'me:x@(db:3306)/shop'", "app 'me:…@(db:3306)/shop'"],
  ['git clone https://x@h/a', 'git clone https://…@h/a'],
  ['/usr/bin/mysql -P3306 -uroot -px shop', '/usr/bin/mysql -P3306 -uroot -p… shop'],
  [`sh -c 'mysqldump -p"a b" shop; mkdir -p x'`, `sh -c 'mysqldump -p"…" shop; mkdir -p x'`],
  ["redis-cli -p 6380 -a 'a b' ping", "redis-cli -p 6380 -a '…' ping"],
  ["run --setup 'valkey-cli --pass x' -- ls -a y", "run --setup 'valkey-cli --pass …' -- ls -a y"],
  ["curl -su me:x --user='you:y' h", "curl -su me:… --user='you:…' h"],
  ['app amqp://me:x@h', 'app amqp://me@h'],
] as const)('%s is written as %s', ([line, written]) => {
  expect(hideSecrets(line)).toBe(written);
  expect(hideSecrets(written)).toBe(written);
});

test.for([
  'npm run token:refresh',
  'app token 5',
  'run --engine mysql -- go test ./mysql -parallel 4',
  'mysql -p shop',
  'docker run -u 1000:1000 app',
  'up --config password_encryption=md5',
  'app --no-password --fast',
  `sh -c 'PGPASSWORD=$PW app --token "$T"'`,
  'run --env DB_PASSWORD=password --env API_TOKEN=keep',
])('%s has no secret', (line) => expect(hideSecrets(line)).toBe(line));

test.for(["PGPASSWORD='a b' app", "set -e\nPGPASSWORD='a b' app", `app --token "it's"`])(
  'quoting does not save the secret of %j',
  (script) => expect(hideSecrets(`sh -c ${quoteWord(script)}`)).not.toMatch(/a b|it/),
);

test('output loses a distinctive secret anywhere, and keeps ordinary words and data', () => {
  const hide = createSecretHider([
    'env',
    'API_TOKEN=Tulip42',
    'A_SECRET=supersecret',
    'PGPASSWORD=test',
    'TOKEN_TABLE=app_keys',
  ]);
  expect(hide('Tulip42 supersecret failed the test of app_keys with token=5')).toBe(
    '… … failed the test of app_keys with token=5',
  );
});

test.for([
  'DB_PASSWORD=sunshine app',
  'mysql -psunshine',
  'curl -u me:sunshine h',
  'app amqp://me:sunshine@h',
  'curl https://sunshine@h',
])('the output of %s loses a secret that is a plain word', (line) => {
  expect(hideSecrets(line, 'denied for "sunshine", not for sunshines')).toBe(
    'denied for "…", not for sunshines',
  );
});
