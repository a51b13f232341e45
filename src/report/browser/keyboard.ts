import { toggleTheme } from './theme.ts';
import { togglePlay } from './view/play.ts';
import type { Store } from './view/store.ts';
import { fullTimeRange } from './view/view.ts';

export const KEYS: readonly (readonly [keys: string, does: string])[] = [
  ['← →', 'previous or next event'],
  ['Space', 'play or pause'],
  ['↑ ↓', 'previous or next operation of the counterexample; in the log, line'],
  ['/', 'search the log; Enter goes to the next match'],
  ['A D', 'pan'],
  ['W S, + −', 'zoom'],
  ['P', 'the counterexample'],
  ['0', 'the whole run'],
  ['N', 'next violation'],
  ['Esc', 'back to the violation'],
  ['T', 'light or dark'],
  ['?', 'keyboard shortcuts'],
];

/** Installs keyboard shortcuts for everything that the mouse can do. Returns a function that removes them. */
export function keyboard(store: Store): () => void {
  const actions = actionsOn(store);
  // Space operates a control only if Tab has focused it. After a click, it plays.
  let isFocusedByTab = false;
  const onKeyDown = (event: KeyboardEvent) => {
    const { target, key } = event;
    isFocusedByTab ||= key === 'Tab';
    if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
    const isField = target instanceof HTMLSelectElement || target instanceof HTMLInputElement;
    const isTyping = target instanceof HTMLInputElement && target.type === 'search';
    const isControl = isField || target instanceof HTMLButtonElement;
    if (key === ' ' ? isTyping || (isControl && (isFocusedByTab || store.view.help)) : isField) return;
    const action = actions[key.length === 1 ? key.toLowerCase() : key];
    if (action === undefined) return;
    event.preventDefault();
    action();
  };
  const listeners = new AbortController();
  addEventListener('keydown', onKeyDown, listeners);
  addEventListener('pointerdown', () => (isFocusedByTab = false), listeners);
  return () => listeners.abort();
}

function actionsOn(store: Store): Readonly<Record<string, () => void>> {
  const zoomIn = () => store.zoom(0.7);
  const zoomOut = () => store.zoom(1 / 0.7);
  return {
    ArrowLeft: () => store.step(-1),
    ArrowRight: () => store.step(1),
    ArrowUp: () => selectAdjacentOperation(store, -1),
    ArrowDown: () => selectAdjacentOperation(store, 1),
    ' ': () => togglePlay(store),
    a: () => store.pan(-0.2),
    d: () => store.pan(0.2),
    w: zoomIn,
    '+': zoomIn,
    '=': zoomIn,
    s: zoomOut,
    '-': zoomOut,
    p: () => store.open(store.view.finding),
    0: () => store.set({ ...fullTimeRange(store.run), lanes: 'all' }),
    n: () => store.open((store.view.finding + 1) % Math.max(1, store.run.header.findings.length)),
    Escape: () => store.set({ selected: null, help: false }),
    t: toggleTheme,
    '/': () => document.querySelector<HTMLInputElement>('.logs input')?.focus(),
    '?': () => store.set({ help: !store.view.help }),
  };
}

/** Selects the next or previous operation of the counterexample, which moves the cursor to its end. */
function selectAdjacentOperation(store: Store, direction: 1 | -1): void {
  const { run, proof, view } = store;
  const ops = proof?.run === run ? proof.finding.ops : [];
  if (ops.length === 0) return;
  const at = view.selected?.kind === 'op' ? ops.indexOf(view.selected.id) : -1;
  const begin = direction === 1 ? -1 : ops.length;
  const next = ((at < 0 ? begin : at) + direction + ops.length) % ops.length;
  store.select({ kind: 'op', id: ops[next]! });
}
