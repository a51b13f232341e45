import { toClipboard } from './clipboard.ts';
import { followSystem } from './theme.ts';

/** The refresh interval of a live page, in ms. */
const REFRESH_INTERVAL = 2000;

followSystem();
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
const gone = document.querySelector<HTMLElement>('#gone')!;
if ('live' in main.dataset) setInterval(refresh, REFRESH_INTERVAL);

/** Fetches the page again and replaces the parts that changed, except those with the focus or a text selection. */
async function refresh(): Promise<void> {
  if (document.hidden) return;
  try {
    const answer = await fetch(location.href);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const parts = [...page.querySelector('main')!.children];
    const isSame = parts.length === main.children.length;
    if (!isSame) main.replaceChildren(...parts);
    else
      for (const [i, current] of [...main.children].entries())
        if (current.outerHTML !== parts[i]!.outerHTML && !isInUse(current)) current.replaceWith(parts[i]!);
    gone.hidden = true;
  } catch {
    gone.hidden = false;
  }
}

function isInUse(part: Element): boolean {
  const selection = getSelection();
  const isMarked = selection !== null && !selection.isCollapsed && part.contains(selection.anchorNode);
  return isMarked || part.contains(document.activeElement);
}
