// n0 copies each write to the others once, and every node prints its state.
import { createInterface } from 'node:readline';

const self = process.env.REPLAB_NODE;
const state = {
  role: self === 'n0' ? 'leader' : 'follower',
  leader: 'n0',
  epoch: 1,
  position: 0,
  values: {},
};
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

for await (const line of createInterface({ input: process.stdin })) {
  const { src, body } = JSON.parse(line);
  if (body.type !== 'init') [state.values[body.key], state.position] = [body.value, state.position + 1];
  console.error(`replab: ${JSON.stringify(state)}`);
  if (body.type === 'write') for (const id of ['n1', 'n2']) send(id, { ...body, type: 'copy' });
  if (body.type !== 'copy') send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
}
