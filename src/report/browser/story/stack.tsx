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
          // Split `at Notes.onRequest (notes.ts:18)` into the function and the location. Lines of any other form are shown unchanged.
          const [, name, location] = /^\s*(?:at )?(?:async )?(\S.*?) \((.*)\)$/.exec(line) ?? [];
          const isExternal = /\bnode:|node_modules/.test(line);
          return (
            <li key={i} class={isExternal ? 'soft' : ''} title={line}>
              <span>{name ?? line.trim()}</span>
              {location !== undefined && <span>{location.split('/').at(-1)}</span>}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
