import { toClipboard } from './clipboard.ts';
import { followSystem } from './theme.ts';

/** How often a page that lives is asked for again, ms. */
const AGAIN = 2000;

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
if ('live' in main.dataset) setInterval(look, AGAIN);

/** Puts what has changed in the place of what was there; a part that somebody is about to use stays as it is. */
async function look(): Promise<void> {
  if (document.hidden) return;
  try {
    const answer = await fetch(location.href);
    const page = new DOMParser().parseFromString(await answer.text(), 'text/html');
    const parts = [...page.querySelector('main')!.children];
    const isSame = parts.length === main.children.length;
    if (!isSame) main.replaceChildren(...parts);
    else
      for (const [i, there] of [...main.children].entries())
        if (there.outerHTML !== parts[i]!.outerHTML && !isInUse(there)) there.replaceWith(parts[i]!);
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
