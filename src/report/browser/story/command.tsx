import { useState } from 'preact/hooks';
import { toClipboard } from '../clipboard.ts';

/** A shell command, with a button that copies it to the clipboard. */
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

/** A hook that copies text to the clipboard; `copied` is true for a moment afterwards. */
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
