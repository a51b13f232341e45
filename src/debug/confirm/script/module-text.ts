/** A parsed import declaration. */
interface Import {
  readonly from: string;
  readonly defaultName: string | undefined;
  readonly namespace: string | undefined;
  /** The named imports as written: `readFile`, `setTimeout as sleep`. */
  readonly names: readonly string[];
}

/** A module's source, split into imports and top-level statements. */
export interface ModuleText {
  readonly imports: readonly Import[];
  readonly statements: readonly string[];
}

const IMPORT =
  /^import\s+(?:(?<defaultName>[\w$]+)\s*(?:,\s*)?)?(?:\*\s*as\s+(?<namespace>[\w$]+)\s*)?(?:\{(?<names>[^}]*)\}\s*)?(?:from\s*)?(?<quote>['"])(?<from>[^'"]+)\k<quote>;?[ \t]*\n?/gm;

/** Splits a module's source. It must be formatted so that top-level statements start in the first column. */
export function readModule(text: string): ModuleText {
  const imports = [...text.matchAll(IMPORT)].map(({ groups = {} }) => ({
    from: groups.from!,
    defaultName: groups.defaultName,
    namespace: groups.namespace,
    names: (groups.names ?? '')
      .split(',')
      .map((name) => name.trim())
      .filter((name) => name !== ''),
  }));
  // An unindented line starts a statement, unless it begins with a closing bracket.
  const statements = text
    .replace(IMPORT, '')
    .trim()
    .split(/\n(?=[^\s)}\]])/)
    .reduce<string[]>((all, next) => {
      const last = all.at(-1);
      // A comment belongs to the next statement.
      if (last !== undefined && /^(\/\/|\/\*)/.test(last) && !last.endsWith('\n'))
        all[all.length - 1] = `${last}\n${next}`;
      else all.push(next);
      return all;
    }, [])
    .map((statement) => statement.trimEnd())
    .filter((statement) => statement !== '');
  return { imports, statements };
}

/** The name that a statement declares, or undefined if it declares none or destructures. */
function declaredBy(statement: string): string | undefined {
  return /^(?:(?:\/\/.*|\/\*[^*]*\*+(?:[^/*][^*]*\*+)*\/)\n)*(?:const|let|var|class|(?:async )?function\*?)\s+([\w$]+)/.exec(
    statement,
  )?.[1];
}

/** Drops the declarations that neither `text` nor the remaining statements use. */
export function usedStatements(statements: readonly string[], text: string): readonly string[] {
  const used = statements.filter((statement) => {
    const name = declaredBy(statement);
    const others = [text, ...statements.filter((other) => other !== statement)];
    return name === undefined || others.some((other) => uses(other, name));
  });
  return used.length === statements.length ? used : usedStatements(used, text);
}

/** Generates the import lines for `text`, merged by module and without unused names. */
export function importLines(imports: readonly Import[], text: string): string {
  const isUsed = (name: string | undefined) => name !== undefined && uses(text, name);
  const lines = new Set<string>();
  const modules = [...new Set(imports.map(({ from }) => from))].sort(
    (a, b) => Number(b.startsWith('node:')) - Number(a.startsWith('node:')) || (a < b ? -1 : 1),
  );
  for (const from of modules) {
    const fromModule = imports.filter((entry) => entry.from === from);
    const names = [...new Set(fromModule.flatMap((entry) => entry.names))].filter((name) =>
      isUsed(name.split(' as ').at(-1)),
    );
    const defaultNames = [...new Set(fromModule.map((entry) => entry.defaultName))].filter(isUsed);
    for (const name of new Set(fromModule.map(({ namespace }) => namespace)))
      if (isUsed(name)) lines.add(`import * as ${name} from '${from}';`);
    for (const name of defaultNames.slice(1)) lines.add(`import ${name} from '${from}';`);
    const parts = [
      ...defaultNames.slice(0, 1),
      ...(names.length === 0 ? [] : [`{ ${names.sort().join(', ')} }`]),
    ];
    if (parts.length > 0) lines.add(`import ${parts.join(', ')} from '${from}';`);
    // A side-effect import.
    if (
      fromModule.some(
        (entry) =>
          entry.defaultName === undefined && entry.namespace === undefined && entry.names.length === 0,
      )
    )
      lines.add(`import '${from}';`);
  }
  return [...lines].join('\n');
}

export function uses(text: string, name: string): boolean {
  return new RegExp(`(?<![\\w$.])${name.replaceAll('$', '\\$')}(?![\\w$])`).test(text);
}

/** Indents `text` by `spaces`, or dedents it if `spaces` is negative. Empty lines stay empty. */
export function indented(text: string, spaces: number): string {
  if (spaces < 0) return text.replace(new RegExp(`^ {${-spaces}}`, 'gm'), '');
  return text.replace(/^(?=.)/gm, ' '.repeat(spaces));
}
