import { render } from 'preact';
import { App } from './app.tsx';
import { setUnit } from './run/clock.ts';
import { Run } from './run/run.ts';
import { NewerPageError, unpack } from './run/unpack.ts';
import { followSystemTheme } from './theme.ts';
import { Store } from './view/store.ts';

followSystemTheme();
const root = document.querySelector<HTMLElement>('#page')!;
try {
  performance.mark('begun');
  const packed = [...document.querySelectorAll('script.packed')];
  const runs = await Promise.all(packed.map(async ({ textContent }) => new Run(await unpack(textContent!))));
  setUnit(runs[0]!.header);
  performance.mark('unpacked');
  root.textContent = '';
  render(<App store={new Store(runs)} back={root.dataset.back} />, root);
  requestAnimationFrame(() => requestAnimationFrame(() => performance.mark('shown')));
} catch (error) {
  root.textContent =
    error instanceof NewerPageError
      ? `This report can't be shown here: ${error.message}. Open its own file, report.html in the directory of the run.`
      : `This report can't be shown: ${error}. It needs a browser from 2023 or later.`;
}
