import { applyUpdate, Doc, encodeStateAsUpdate } from 'yjs';
import type { TextCodec } from './tools.ts';

/** Texts as documents of Yjs. A state has one character for each byte. */
export const yjsText: TextCodec = {
  show: (states) => openDocument(states).getText().toJSON(),
  edit(states, edit, id) {
    const document = openDocument(states);
    // A key can be deleted and begun again, so an id for each leader would name two different characters.
    document.clientID = id;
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
      Uint8Array.from(state, (one) => one.charCodeAt(0)),
    );
  return document;
}
