import { type Finding, MESSAGE, type Mention } from '../format/header.ts';
import { longKey } from '../run/operation-labels.ts';
import type { Store } from '../view/store.ts';

/** The checker's message, with each operation's number beside its name. */
export function Message({ store, finding }: { readonly store: Store; readonly finding: Finding }) {
  const isOld = store.run.header.counts === undefined;
  return (
    <p class="message">
      {finding[MESSAGE].map((part, i) =>
        typeof part === 'string' ? (
          isOld ? (
            withProcessNames(part)
          ) : (
            part
          )
        ) : (
          <OperationLink key={i} store={store} finding={finding} mention={part} />
        ),
      )}
    </p>
  );
}

/** Pages of releases up to 0.9 say `client 4` for `process 4`. */
function withProcessNames(text: string): string {
  return text.replace(/\bClient (?=\d)/g, 'Process ').replace(/\bclient (?=\d)/g, 'process ');
}

interface OperationLinkProps {
  readonly store: Store;
  readonly finding: Finding;
  readonly mention: Mention;
}

function OperationLink({ store, finding, mention: { op, text } }: OperationLinkProps) {
  const key = longKey(finding.keys);
  const quotedKey = JSON.stringify(key);
  const brief = key === undefined ? text : text.replace(`${quotedKey}, `, '').replace(`(${quotedKey})`, '()');
  return (
    <button type="button" class="mention" {...pointsAt(store, op)}>
      <i class="badge">{finding.ops.indexOf(op) + 1}</i>
      {brief.replaceAll('"', '')}
    </button>
  );
}

/** Event handlers for a mention of an operation: hovering highlights it in the timeline, and a click selects it. */
export function pointsAt(store: Store, op: number) {
  return {
    onMouseEnter: () => store.set({ hover: { kind: 'op', id: op }, pointer: null }),
    onMouseLeave: () => store.set({ hover: null }),
    onClick: () => store.select({ kind: 'op', id: op }),
  };
}
