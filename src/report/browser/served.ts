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

/** Fetches the page again, and replaces only the nodes that have changed. */
async function refresh(): Promise<void> {
  if (document.hidden) return;
  try {
    const response = await fetch(location.href);
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    const focused = document.activeElement?.getAttribute('href');
    const isOpen = main.querySelector('details')?.open ?? false;
    for (const details of page.querySelectorAll('details')) details.open = isOpen;
    updateChildren(main, page.querySelector('main')!);
    if (focused && document.activeElement === document.body)
      main.querySelector<HTMLElement>(`a[href="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
    document.title = page.title;
    offlineNotice.hidden = true;
  } catch {
    offlineNotice.hidden = false;
  }
}

function updateChildren(parent: Node, next: Node): void {
  const [current, wanted] = [[...parent.childNodes], [...next.childNodes]];
  for (const surplus of current.slice(wanted.length)) surplus.remove();
  for (const [i, node] of wanted.entries()) {
    const old = current[i];
    if (old === undefined) parent.appendChild(node);
    else if (old.cloneNode().isEqualNode(node.cloneNode())) updateChildren(old, node);
    else old.replaceWith(node);
  }
}
