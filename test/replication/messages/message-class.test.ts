import { expect, test } from 'vitest';
import { builtInClasses, messageClasses } from '../../../src/replication/messages/message-class.ts';

test("a fault can choose each class but that of the user's program", () => {
  expect([...builtInClasses, 'custom']).toEqual(Object.keys(messageClasses));
});
