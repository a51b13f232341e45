import { useState } from 'preact/hooks';
import { toClipboard } from '../clipboard.ts';

/** A line for the terminal, and the button that puts it on the clipboard. */
export function Command({ does, command }: { readonly does: string; readonly command: string }) {
  const [copied, copy] = useCopied();
  return (
    <div class="command">
      <span class="soft">{does}</span>
      <button type="button" title="Copy" onClick={() => copy(command)}>
        <code>{command}</code>
        <b>{copied ? 'copied' : 'copy'}</b>
      </button>
    </div>
  );
}

/** Puts a text on the clipboard, and says for a moment that it is there. */
export function useCopied(): readonly [copied: boolean, copy: (text: string) => void] {
  const [copied, setCopied] = useState(false);
  return [
    copied,
    (text) => {
      toClipboard(text);
      setCopied(true);
      setTimeout(() => setCopied(false), 1500);
    },
  ];
}
