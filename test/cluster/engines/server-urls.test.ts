import { expect, test } from 'vitest';
import { parseServerUrls } from '../../../src/cluster/engines/attached/server-urls.ts';
import { decodeEtcdText, encodeEtcdCursor } from '../../../src/cluster/engines/etcd/single-leader/keys.ts';

test.for(['rediss', 'valkeys', 'https', 'etcds'])('a password never goes to %s:// without TLS', (scheme) => {
  expect(parseServerUrls(`${scheme}://u:secret@db`).endpoints[0]!.tls).toEqual({
    name: 'db',
    verifies: true,
  });
  expect(() => parseServerUrls(`${scheme}://u:secret@db?sslmode=disable`)).toThrow('asks for TLS');
});

test.for([Buffer.from('b'), Buffer.from(String.raw`\x62`), Buffer.of(0x62, 0xff)])(
  'a scan of an attached etcd goes on after the bytes of its last key',
  (key) => {
    expect(encodeEtcdCursor(decodeEtcdText(key.toString('base64')))).toBe(key.toString('base64'));
  },
);
