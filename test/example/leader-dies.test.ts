/** A shop, and the death of its leader. `node --test` runs this file; any other test runner can. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster, ReplabError } from 'replab';

test('what n2 had to acknowledge survives the leader', async () => {
  await using cluster = await Cluster.up({ nodes: 3, sync: 'n2' });
  const client = cluster.client();
  await client.put('cart', 'apples');

  await cluster.kill('@leader');
  await assert.rejects(client.put('cart', 'pears'), (error) => {
    // Certain not to have happened, so it may be tried again.
    return error instanceof ReplabError && error.code === 'no-leader' && error.definite;
  });

  await cluster.promote('n2');
  const { value } = await client.get('cart');
  assert.equal(value, 'apples');
  client.close();
});

test('a follower that is cut off gives an old answer, and catches up', async () => {
  await using cluster = await Cluster.up({ nodes: 3 });
  const client = cluster.client({ read: 'n3' });
  const { value: before } = await client.get('price');

  const cut = await cluster.isolate('n3');
  await client.put('price', '12');
  const { value: during } = await client.get('price');

  // The leader acknowledges a write before it sends it to the followers.
  assert(await cluster.holds('faults[0].hit.payload > 0', { within: '60s' }));
  const hit = await cut.heal();
  assert(hit !== null && hit.payload > 0, 'the cut held something back');
  await cluster.wait('caught-up', { timeout: '60s' });
  const { value: after } = await client.get('price');
  assert.deepEqual({ before, during, after }, { before: null, during: null, after: '12' });
  client.close();
});
