import type { Finding } from '../format/header.ts';
import { parsed, short } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import type { Store } from '../view/store.ts';

/** At most `MAX_SHOWN` values are shown. A longer chain is elided after its first `LEADING` values. */
const MAX_SHOWN = 14;
const LEADING = 3;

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
  const readValue = read === undefined ? undefined : short(parsed(run.value(read, 'answered')));
  const readIndex = chain.findIndex(({ value }) => value === readValue);
  if (chain.length < 2 || readIndex < 0) return null;
  const newerWrites = chain.length - 1 - readIndex;
  const skipped = chain.length - MAX_SHOWN;
  return (
    <section>
      <h2>Written to {finding.keys.join(', ') || 'it'}</h2>
      <ol class="chain">
        {chain.map(({ op, value }, i) => {
          if (skipped > 0 && i === LEADING)
            return (
              <li key="skipped" class="soft">
                {skipped} more →
              </li>
            );
          if (skipped > 0 && i > LEADING && i < LEADING + skipped) return null;
          const isProof = finding.ops.includes(op);
          return (
            <li key={op} class={isProof ? 'proof' : ''}>
              <button
                type="button"
                class={value === readValue ? 'found' : ''}
                onClick={() => store.select({ kind: 'op', id: op })}
              >
                {value}
              </button>
              {i < chain.length - 1 && <span class="soft"> →</span>}
            </li>
          );
        })}
      </ol>
      {newerWrites > 0 && (
        <p class="soft">
          In order of completion. The read returned <b class="accent">{readValue}</b>, although{' '}
          {newerWrites === 1 ? 'a newer write' : `${newerWrites} newer writes`} had been acknowledged before
          it began.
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
    const isAcknowledged = run.op.outcome[op] === 0 && run.end(op) <= run.op.start[last]!;
    if (run.op.key[op] !== run.op.key[last] || asked === '' || !isAcknowledged) continue;
    const value = parsed(asked);
    const isCas = run.header.functions[run.op.f[op]!] === 'cas' && Array.isArray(value);
    written.push({ op, value: short(isCas ? value[1] : value) });
  }
  return written.sort((a, b) => run.end(a.op) - run.end(b.op));
}
