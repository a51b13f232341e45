import { toClipboard } from './clipboard.ts';
import { followSystemTheme } from './theme.ts';

followSystemTheme();
for (const button of document.querySelectorAll('.copyable button'))
  button.addEventListener('click', () => {
    toClipboard(button.previousElementSibling!.textContent!);
    button.textContent = 'Copied';
    setTimeout(() => {
      button.textContent = 'Copy';
    }, 1500);
  });
