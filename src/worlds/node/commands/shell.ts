/** One command of a shell script. */
export interface ShellCommand {
  readonly words: readonly string[];
  /** Variables set for this command only. */
  readonly env: Readonly<Record<string, string>>;
  /** The preceding operator, which decides whether the command runs always, after success, or after failure. */
  readonly when: ';' | '&&' | '||';
  /** Whether it is a shell built-in. */
  readonly isBuiltIn: boolean;
}

const BUILT_IN = new Set([':', 'true', 'false', 'echo', 'cd', 'exit']);

/** Keywords and built-ins that need a real shell. They do not exist as programs. */
const SHELL_ONLY_WORDS =
  /^(if|then|elif|else|fi|for|while|until|do|done|case|esac|select|function|\.|source|eval|command|builtin|export|readonly|declare|typeset|local|let|set|unset|shopt|alias|unalias|shift|getopts|read|trap|wait|jobs|fg|bg|umask|ulimit|type|hash|times|break|continue|return|pushd|popd)$/;

/**
 * Matches whitespace, an operator, a word, or (last group) syntax that needs a real shell: pipes, redirections, globs
 * and substitutions.
 */
const TOKEN =
  /([^\S\n]+)|(&&|\|\||;|\n)|((?:[^\s'"\\$`;&|<>()*?[\]{}#~!]|'[^']*'|"(?:[^"\\$`]|\\.|\$\w|\$\{\w+\})*"|\\.|\$\w+|\$\{\w+\}|(?<=\S)[#~!])+)|(.)/gsu;

const PIECE = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|\$\{?(\w+)\}?|([^'"\\$]+)/gsu;

/** Parses a script of simple commands joined by `&&`, `||` and `;`. Returns null if it needs a real shell. */
export function readScript(text: string, env: Readonly<Record<string, string>>): ShellCommand[] | null {
  const commands: ShellCommand[] = [];
  let words: string[] = [];
  let assignments: Record<string, string> = {};
  let when: ShellCommand['when'] = ';';
  let needsRealShell = false;
  const variables = { ...env };
  const endCommand = () => {
    if (words[0] === 'exec') words.shift();
    const names = Object.keys(assignments);
    if (words.length === 0 && names.length > 0) {
      // A bare assignment sets a shell variable. It needs a real shell if it is conditional or changes an exported
      // variable.
      needsRealShell ||= when !== ';' || names.some((name) => name in env);
      Object.assign(variables, assignments);
      words.push(':');
    }
    needsRealShell ||= SHELL_ONLY_WORDS.test(words[0] ?? '');
    if (words.length > 0)
      commands.push({ words, env: assignments, when, isBuiltIn: BUILT_IN.has(words[0]!) });
    words = [];
    assignments = {};
  };
  for (const [, space, operator, word, unsupported] of text.replaceAll('\\\n', '').matchAll(TOKEN)) {
    if (unsupported !== undefined) return null;
    if (space !== undefined) continue;
    if (operator !== undefined) {
      const countBefore = commands.length;
      endCommand();
      // A newline after an operator continues the list.
      if (operator !== '\n') when = operator as ShellCommand['when'];
      else if (commands.length > countBefore) when = ';';
      continue;
    }
    const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word!) ?? [];
    if (words.length === 0 && name !== undefined) assignments[name] = expand(value!, variables);
    else words.push(...wordsOf(word!, variables));
  }
  endCommand();
  return needsRealShell ? null : commands;
}

/** Expands a word. An unquoted variable can expand to several words, or to none. */
function wordsOf(word: string, env: Readonly<Record<string, string>>): string[] {
  const fields = expand(word, env, (value) => value.replace(/\s+/g, '\0')).split('\0');
  return /['"]/.test(word) ? fields : fields.filter((field) => field !== '');
}

/** Removes quotes from a word and substitutes variables. `unquoted` transforms the values of unquoted variables. */
function expand(
  word: string,
  env: Readonly<Record<string, string>>,
  unquoted = (value: string) => value,
): string {
  const expandDoubleQuoted = (text: string) =>
    text.replace(/\\([\\"$`\n])|\$\{?(\w+)\}?/g, (_, plain, name) => plain ?? env[name] ?? '');
  return word.replace(PIECE, (_, single, double, escaped, name, plain) => {
    if (double !== undefined) return expandDoubleQuoted(double);
    return single ?? escaped ?? plain ?? unquoted(env[name] ?? '');
  });
}
