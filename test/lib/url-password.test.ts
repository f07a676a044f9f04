import { expect, test } from 'vitest';
import { hideUrlPasswords } from '../../src/lib/url-password.ts';

test.each([
  ["A='amqp://me:p/a@ss@h/x'\nmail a@b", "A='amqp://me@h/x'\nmail a@b"],
  ['{"u":"a+b://me:123@h","m":"a@b"}', '{"u":"a+b://me@h","m":"a@b"}'],
  ['redis://pw@h,redis://:pw@h', 'redis://h,redis://@h'],
  [
    '"jdbc:postgresql://h:1/d?password=pw&user=a@b" failed',
    '"jdbc:postgresql://h:1/d?password=…&user=a@b" failed',
  ],
  ['SET k amqp://me:sec…', 'SET k amqp://me…'],
  ['http://h:80/@me http://[::1]:80/a@b', 'http://h:80/@me http://[::1]:80/a@b'],
])('free text loses only its passwords: %j', (text, shown) => {
  expect(hideUrlPasswords(text)).toBe(shown);
});
