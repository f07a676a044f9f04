/**
 * Merges concurrent edits of a text with the library Yjs. If one leader appends "!" to "hi" while another inserts "oh " at
 * its start, the merge of their two states shows "oh hi!". A *state* is a whole Yjs document, encoded as a string with one
 * character for each byte.
 */
import { applyUpdate, Doc, encodeStateAsUpdate } from 'yjs';
import type { TextCodec } from './tools.ts';

export const yjsText: TextCodec = {
  show: (states) => openDocument(states).getText().toJSON(),
  edit(states, edit, id) {
    const document = openDocument(states);
    // Yjs identifies a character by a client id and a counter. That counter starts again when a key is deleted and
    // written anew, so each edit gets its own client id.
    document.clientID = id;

    // The edit counts code points, and Yjs counts UTF-16 units.
    const text = document.getText();
    const characters = Array.from(text.toJSON());
    const from = edit.at === 'end' ? characters.length : edit.at;
    const to = edit.verb === 'erase' ? from + edit.length : from;
    if (to > characters.length) return null;
    const offset = characters.slice(0, from).join('').length;
    if (edit.verb === 'insert') text.insert(offset, edit.text);
    else text.delete(offset, characters.slice(from, to).join('').length);

    return Array.from(encodeStateAsUpdate(document), (byte) => String.fromCharCode(byte)).join('');
  },
};

function openDocument(states: readonly string[]): Doc {
  const document = new Doc({ guid: 'text' });
  for (const state of states)
    applyUpdate(
      document,
      Uint8Array.from(state, (character) => character.charCodeAt(0)),
    );
  return document;
}
