import { expect, test } from 'vitest';
import { withoutPassword, hidePasswords } from '../../src/lib/url-password.ts';

test.each([
  ["A='amqp://me:p/a@ss@h/x'\nmail a@b", "A='amqp://me@h/x'\nmail a@b"],
  ['{"u":"a+b://me:123@h","m":"a@b"}', '{"u":"a+b://me@h","m":"a@b"}'],
  ['redis://pw@h,redis://:pw@h', 'redis://h,redis://@h'],
  [
    '"jdbc:postgresql://h:1/d?password=pw&user=a@b" failed',
    '"jdbc:postgresql://h:1/d?password=…&user=a@b" failed',
  ],
  ['at sqlserver://h;password={a; b} now', 'at sqlserver://h;password=… now'],
  ['SET k amqp://me:sec…', 'SET k amqp://me…'],
  ['http://h:80/@me http://[::1]:80/a@b', 'http://h:80/@me http://[::1]:80/a@b'],
])('free text loses only its passwords: %j', (text, shown) => {
  expect(hidePasswords(text)).toBe(shown);
});

test.for([
  ['postgres://app:Tulip42@h/d', 'no engine "postgres://app:tulip42"', 'no engine "postgres://app:…"'],
  ['postgres://app:Tulip@h/d', 'no node "postgres://app:tul"', 'no node "postgres://app:…"'],
  ['postgres://app:one,two@h/d', 'no node "two@h/d"', 'no node "…@h/d"'],
  ['postgres://app:a,Rose77,b@h/d', 'no node "rose77"', 'no node "…"'],
  ['postgres://app:a"b c@h/d', JSON.stringify('postgres://app:a"b c@h/d'), '"postgres://app@h/d"'],
  ["host=h password='a b' port=1", "host=h password='a b' port=1", "host=h password='…' port=1"],
  ["dbname='my shop' password=Tulip42x", 'password=tulip42x', 'password=…'],
  ['host = h  password = Tulip42x', 'password = Tulip42x', 'password = …'],
  ['redis+sentinel://Tulip42@h', 'AUTH Tulip42', 'AUTH …'],
  ['redis://Tulip42:@h', 'AUTH Tulip42', 'AUTH …'],
  ['sqlserver://h;password={Abc;tail}', 'no node "password={abc"', 'no node "password={…"'],
  ['dbname=data-set password=Tulip42x', 'password=Tulip42x', 'password=…'],
  ['psql password=Tulip42x', 'password=Tulip42x', 'password=…'],
  ['redis://default:@h', 'redis://default:@h', 'redis://default:@h'],
  ['nats://Tulip42@h', 'token Tulip42', 'token …'],
  ['sqlserver://h;password={a}}b-c}', 'login with a}b-c', 'login with …'],
  ['sqlserver://h:1433;user=me@corp', 'h:1433;user=me@corp', 'h:1433;user=me@corp'],
  ['postgres://app:dev_password@h', 'npm run app:dev', 'npm run app:dev'],
  ['--password=a b', 'no option --password=a b.', 'no option --password=….'],
])('the password of %s is hidden in %s', ([source, text, shown]) => {
  expect(hidePasswords(text!, { sources: [source!] })).toBe(shown);
});

test.for(['replab', 'drill', 'postgres', '1', 'my-app-pw', 'shop_2024'])(
  'the password %s leaves other text as it is',
  (password) => {
    const text = 'replab drill: 1 probe of my-app failed on postgres://127.0.0.1:1/shop_2024';
    const source = `postgres://app:${password}@127.0.0.1:1/shop_2024`;
    expect(hidePasswords(text, { sources: [source] })).toBe(text);
    expect(withoutPassword(source)).toBe('postgres://app@127.0.0.1:1/shop_2024');
  },
);

test.for([
  "update users set password='a', name='b', password='c' where id=1 and password='d'",
  'insert into users values (1) on duplicate key update password = values(password)',
  "update notes set text='my password = secret' where ( password = 'abc' )",
])('SQL is no connection string: %s', (sql) => {
  expect(withoutPassword(sql)).toBe(sql);
});
