import { indented, type ModuleText } from './module-text.ts';

/** The source of one test. */
export interface TestText {
  /** The tools that the test function destructures. */
  readonly tools: readonly string[];
  /** The function's body, dedented. */
  readonly body: string;
}

/** Finds a test's function among its file's statements. Returns undefined unless it is an async arrow function. */
export function findTest({ statements }: ModuleText, name: string): TestText | undefined {
  const text = statements
    .filter(isTest)
    .map((statement) => fromLineOf(name, statement))
    .find((statement) => statement !== undefined);
  const [, indent, parameters, body] =
    /^( *)(?! ).*?\basync\s*\(([^)]*)\)\s*=>\s*\{\n([\s\S]*?)\n\1\}/m.exec(text ?? '') ?? [];
  if (body === undefined) return undefined;
  const lines = indented(body, -(indent!.length + 2));
  // The tools may also be destructured in the first line: `async (tools) => { const { host, record } = tools; ...`
  const [whole = '', destructured] =
    new RegExp(`^const \\{([^}]*)\\} = ${parameters!.trim()};\\n`).exec(lines) ?? [];
  const tools = (parameters!.includes('{') ? parameters!.replace(/[{}]/g, '') : (destructured ?? ''))
    .split(',')
    .map((tool) => tool.trim())
    .filter((tool) => tool !== '');
  return { tools, body: lines.slice(whole.length) };
}

/** The rest of `text`, from the line that contains `name` in quotes. */
function fromLineOf(name: string, text: string): string | undefined {
  const at = Math.max(...["'", '"', '`'].map((quote) => text.indexOf(`${quote}${name}${quote}`)));
  return at < 0 ? undefined : text.slice(text.lastIndexOf('\n', at) + 1);
}

export function isTest(statement: string): boolean {
  return /^(test|it|describe)\b/m.test(statement);
}
