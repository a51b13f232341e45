import { useEffect, useRef } from 'preact/hooks';
import { KEYS } from './keyboard.ts';
import type { Store } from './view/store.ts';

const MOUSE: readonly (readonly [string, string])[] = [
  ['wheel', 'zoom; over the lane names: scroll'],
  ['drag, shift + wheel', 'pan'],
  ['click', "show details; on a node's name: its log"],
];

/** The help dialog: keyboard shortcuts and mouse gestures. */
export function Help({ store }: { readonly store: Store }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = () => store.set({ help: false });
  useEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog ref={dialog} class="help" aria-label="Keys" closedby="any" onClose={close}>
      <h2>Keys</h2>
      <Table rows={KEYS} />
      <h2>Mouse</h2>
      <Table rows={MOUSE} />
      <button type="button" class="plain" onClick={() => dialog.current!.close()}>
        Close
      </button>
    </dialog>
  );
}

function Table({ rows }: { readonly rows: readonly (readonly [string, string])[] }) {
  return (
    <dl>
      {rows.map(([input, effect]) => (
        <div key={input}>
          <dt>
            <kbd>{input}</kbd>
          </dt>
          <dd>{effect}</dd>
        </div>
      ))}
    </dl>
  );
}
