import { toClipboard } from './clipboard.ts';
import { followSystemTheme } from './theme.ts';

/** The refresh interval of a live page, in ms. */
const REFRESH_INTERVAL = 2000;

followSystemTheme();
document.addEventListener('click', ({ target }) => {
  const button = (target as Element).closest('.command button');
  if (button === null) return;
  const [line, label] = [button.querySelector('code')!, button.querySelector('b')!];
  toClipboard(line.textContent!);
  label.textContent = 'copied';
  setTimeout(() => {
    label.textContent = 'copy';
  }, 1500);
});

const main = document.querySelector('main')!;
const offlineNotice = document.querySelector<HTMLElement>('#gone')!;
if ('live' in main.dataset) setInterval(refresh, REFRESH_INTERVAL);

/** Fetches the page again and replaces the parts that changed, unless a part has the focus or a text selection. */
async function refresh(): Promise<void> {
  if (document.hidden) return;
  try {
    const response = await fetch(location.href);
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const parts = [...page.querySelector('main')!.children];
    const hasSameShape = parts.length === main.children.length;
    if (!hasSameShape) main.replaceChildren(...parts);
    else
      for (const [i, current] of [...main.children].entries())
        if (current.outerHTML !== parts[i]!.outerHTML && !isInUse(current)) current.replaceWith(parts[i]!);
    offlineNotice.hidden = true;
  } catch {
    offlineNotice.hidden = false;
  }
}

function isInUse(part: Element): boolean {
  const selection = getSelection();
  const hasSelection = selection !== null && !selection.isCollapsed && part.contains(selection.anchorNode);
  return hasSelection || part.contains(document.activeElement);
}
