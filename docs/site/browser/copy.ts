/**
 * Gives each code block a button that copies it. A block that begins with a prompt is a transcript, and only its commands
 * are copied: `$ replab get city` and `Oslo` become `replab get city`.
 */
const confirmationMs = 2000;
/** A prompt, and a command that may continue after a backslash. */
const promptedCommand = /^\$ ((?:.*\\\n)*.*)/gm;

for (const block of document.querySelectorAll('pre')) addCopyButton(block);

function addCopyButton(block: HTMLElement): void {
  const code = block.textContent.trimEnd();
  const isTranscript = code.startsWith('$ ');
  const text = isTranscript ? listCommands(code).join('\n') : code;
  const label = isTranscript ? 'Copy commands' : 'Copy';

  const button = Object.assign(document.createElement('button'), { textContent: label, ariaLive: 'polite' });
  const copy = async (): Promise<void> => {
    button.textContent = (await writeClipboard(text)) ? 'Copied' : 'The browser refused to copy';
    setTimeout(() => (button.textContent = label), confirmationMs);
  };
  button.addEventListener('click', () => void copy());

  // The button stands outside the block, so that it does not scroll with a long line.
  const wrapper = Object.assign(document.createElement('div'), { className: 'copyable' });
  block.replaceWith(wrapper);
  wrapper.append(block, button);
}

function listCommands(transcript: string): readonly string[] {
  return Array.from(transcript.matchAll(promptedCommand), ([, command]) => command!);
}

/** Browsers offer the clipboard to pages from `file://`, localhost and HTTPS. */
async function writeClipboard(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}
