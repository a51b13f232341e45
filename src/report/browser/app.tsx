import { useEffect, useMemo } from 'preact/hooks';
import { Controls } from './controls.tsx';
import { Help } from './help.tsx';
import { keyboard } from './keyboard.ts';
import { LogPanel } from './log/log-panel.tsx';
import { Lanes } from './picture/lanes.tsx';
import { Overview } from './picture/overview.tsx';
import { Shares } from './picture/shares.tsx';
import { divergenceOf } from './run/divergence.ts';
import { States } from './states.tsx';
import { Stepper } from './stepper.tsx';
import { useCopied } from './story/command.tsx';
import { Details } from './story/details.tsx';
import { Story } from './story/story.tsx';
import { toggleTheme } from './theme.ts';
import { player } from './view/play.ts';
import { type Store, useView } from './view/store.ts';

interface Props {
  readonly store: Store;
  /** The URL of the page that a served report links back to. */
  readonly back: string | undefined;
}

export function App({ store, back }: Props) {
  const side = useView(store, (view) => view.side);
  const selected = useView(store, (view) => view.selected);
  const help = useView(store, (view) => view.help);
  const [run, other] = store.runs;
  const { turn } = store.runs[side]!.header;
  const diverged = useMemo(() => (other === undefined ? undefined : divergenceOf(run!, other)), [store]);
  useEffect(() => keyboard(store), [store]);
  useEffect(() => player(store), [store]);
  // Keep the URL in sync with the view, but only once the view has settled.
  useEffect(() => store.listenSettled(() => history.replaceState(null, '', store.link)), [store]);
  return (
    <>
      <Header store={store} back={back} />
      <aside key={`story ${side}`}>
        {selected === null ? (
          <Story store={store} />
        ) : (
          <>
            <button type="button" class="back" onClick={() => store.set({ selected: null })}>
              ‹ Back to the {store.run.header.findings.length > 0 ? 'violation' : 'run'}
            </button>
            <Details store={store} thing={selected} />
          </>
        )}
      </aside>
      <main>
        <div class="whole-run">
          {turn && <Shares store={store} turn={turn} />}
          <Overview store={store} run={store.runs[side]!} />
        </div>
        <Controls key={`controls ${side}`} store={store} />
        <div class="pictures">
          {store.runs.map((_, i) => (
            <Lanes key={i} store={store} side={i} diverged={diverged} />
          ))}
        </div>
        <Stepper key={`stepper ${side}`} store={store} />
        {store.run.step.time.length > 0 && (
          <div key={`panels ${side}`} class="panels">
            <LogPanel store={store} />
            <States store={store} />
          </div>
        )}
      </main>
      {help && <Help store={store} />}
    </>
  );
}

const VERDICTS: Readonly<Record<string, readonly [string, string]>> = {
  true: ['verdict', '✓ valid'],
  false: ['verdict wrong', '✗ invalid'],
  unknown: ['verdict', '? unknown'],
};

function Header({ store, back }: Props) {
  const side = useView(store, (view) => view.side);
  const [copied, copy] = useCopied();
  return (
    <header>
      {back === undefined ? (
        <b class="brand">Momus</b>
      ) : (
        <>
          <a class="brand" href={back}>
            Momus
          </a>
          <a class="back-link" href={back}>
            ‹ Back
          </a>
        </>
      )}
      {store.runs.map(({ header }, i) => {
        const [className, verdict] = VERDICTS[String(header.valid)]!;
        const seed = header.facts.find(([name]) => name === 'seed')?.[1];
        const summary = (
          <>
            <span class="title">{header.title}</span>
            {seed !== undefined && <span class="soft">seed {seed}</span>}
            <span class={className}>{verdict}</span>
          </>
        );
        if (store.runs.length === 1) return summary;
        return (
          <button
            type="button"
            key={i}
            class="plain run"
            aria-pressed={i === side}
            onClick={() => store.open(0, i)}
          >
            {summary}
          </button>
        );
      })}
      <span class="stretch" />
      <button
        type="button"
        class="plain"
        title="A link to this view"
        onClick={() => copy(location.href.split('#')[0] + store.link)}
      >
        {copied ? 'Copied' : 'Copy link'}
      </button>
      <button type="button" class="plain" onClick={toggleTheme} title="Light or dark (T)">
        Light / dark
      </button>
      <button type="button" class="plain" onClick={() => store.set({ help: true })} title="Keys (?)">
        Keys
      </button>
    </header>
  );
}
