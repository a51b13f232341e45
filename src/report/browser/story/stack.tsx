/** A program's stack trace, or its last lines of output. Frames of Node and of dependencies are dimmed. */
export function Stack({
  lines,
  title = 'Stack',
}: {
  readonly lines: readonly string[];
  readonly title?: string;
}) {
  if (lines.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      <ol class="frames">
        {lines.map((line, i) => {
          // `at Notes.onRequest (notes.ts:18)`, `at notes.ts:18`, or anything else as it is.
          const [, name, place] = /^\s*(?:at )?(?:async )?(.+?) \((.*)\)$/.exec(line) ?? [];
          const isOthers = /\bnode:|node_modules/.test(line);
          return (
            <li key={i} class={isOthers ? 'soft' : ''} title={line}>
              <span>{name ?? line.trim()}</span>
              {place !== undefined && <span>{place.split('/').at(-1)}</span>}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
