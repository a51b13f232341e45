import type { Run } from '../run/run.ts';

/** The marks that the diagram of a run uses, followed by a hint about the current view. */
export function Legend({ run, hint }: { readonly run: Run; readonly hint: string }) {
  const marks = [
    ...['ok', 'failed', 'unknown'],
    ...(run.message.sent.length > 0 ? ['message', 'lost'] : []),
    ...(run.hasSyncs ? ['sync'] : []),
    ...(run.log.time.length > 0 ? ['log line'] : []),
  ];
  return (
    <ul class="legend" aria-label="Legend">
      {marks.map((mark) => (
        <li key={mark} data-mark={mark}>
          {mark}
        </li>
      ))}
      <li class="hint">{hint}</li>
    </ul>
  );
}
