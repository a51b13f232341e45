import type { Finding } from '../format/header.ts';
import type { Run } from '../run/run.ts';
import { parsed, short } from '../run/words.ts';
import type { Store } from '../view/store.ts';

const MOST = 14;
const FIRST = 3;

interface Written {
  readonly op: number;
  readonly value: string;
}

/**
 * The values written to a register between the first and the last operation of the counterexample. Overlapping writes
 * may have taken effect in another order, so the text claims only the order of completion.
 */
export function Chain({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const { run } = store;
  const chain = finding.kind === 'stale-read' ? chainOf(run, finding) : [];
  const read = finding.ops.findLast((op) => run.value(op, 'asked') === '');
  const found = read === undefined ? undefined : short(parsed(run.value(read, 'answered')));
  const place = chain.findIndex(({ value }) => value === found);
  if (chain.length < 2 || place < 0) return null;
  const behind = chain.length - 1 - place;
  const skipped = chain.length - MOST;
  return (
    <section>
      <h2>Written to {finding.keys.join(', ') || 'it'}</h2>
      <ol class="chain">
        {chain.map(({ op, value }, i) => {
          if (skipped > 0 && i === FIRST)
            return (
              <li key="skipped" class="soft">
                {skipped} more →
              </li>
            );
          if (skipped > 0 && i > FIRST && i < FIRST + skipped) return null;
          const isProof = finding.ops.includes(op);
          return (
            <li key={op} class={isProof ? 'proof' : ''}>
              <button
                type="button"
                class={value === found ? 'found' : ''}
                onClick={() => store.select({ kind: 'op', id: op })}
              >
                {value}
              </button>
              {i < chain.length - 1 && <span class="soft"> →</span>}
            </li>
          );
        })}
      </ol>
      {behind > 0 && (
        <p class="soft">
          In order of completion. The read returned <b class="accent">{found}</b>, although{' '}
          {behind === 1 ? 'a newer write' : `${behind} newer writes`} had been acknowledged before it began.
        </p>
      )}
    </section>
  );
}

/** The writes that succeeded before the last operation began, in order of completion. */
function chainOf(run: Run, { ops }: Finding): Written[] {
  const [first, last] = [Math.min(...ops), Math.max(...ops)];
  const written: Written[] = [];
  for (let op = first; op < last; op++) {
    const asked = run.value(op, 'asked');
    const isOver = run.op.outcome[op] === 0 && run.end(op) <= run.op.start[last]!;
    if (run.op.key[op] !== run.op.key[last] || asked === '' || !isOver) continue;
    const value = parsed(asked);
    const isCas = run.header.functions[run.op.f[op]!] === 'cas' && Array.isArray(value);
    written.push({ op, value: short(isCas ? value[1] : value) });
  }
  return written.sort((a, b) => run.end(a.op) - run.end(b.op));
}
