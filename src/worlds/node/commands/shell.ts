/** One command of a shell script. */
export interface ShellCommand {
  readonly words: readonly string[];
  /** Variables that are set for this command alone. */
  readonly env: Readonly<Record<string, string>>;
  /** Operator before it: it runs always, or after a success or a failure. */
  readonly when: ';' | '&&' | '||';
  /** Whether the shell carries it out itself. */
  readonly isBuiltIn: boolean;
}

const BUILT_IN = new Set([':', 'true', 'false', 'echo', 'cd', 'exit']);

/** First words that only a real shell understands: its keywords, and commands that change the shell itself. No machine has programs of these names. */
const OF_SHELL =
  /^(if|then|elif|else|fi|for|while|until|do|done|case|esac|select|function|\.|source|eval|command|builtin|export|readonly|declare|typeset|local|let|set|unset|shopt|alias|unalias|shift|getopts|read|trap|wait|jobs|fg|bg|umask|ulimit|type|hash|times|break|continue|return|pushd|popd)$/;

/** Words, operators, and in the last group everything that takes a real shell: pipes, redirections, patterns, substitutions. */
const TOKEN =
  /([^\S\n]+)|(&&|\|\||;|\n)|((?:[^\s'"\\$`;&|<>()*?[\]{}#~!]|'[^']*'|"(?:[^"\\$`]|\\.|\$\w+|\$\{\w+\})*"|\\.|\$\w+|\$\{\w+\}|(?<=\S)[#~!])+)|(.)/gsu;

const PIECE = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|\$\{?(\w+)\}?|([^'"\\$]+)/gsu;

/** Reads a script that consists of simple commands, joined by `&&`, `||` and `;`. Null if it takes a real shell. */
export function readScript(text: string, env: Readonly<Record<string, string>>): ShellCommand[] | null {
  const commands: ShellCommand[] = [];
  let words: string[] = [];
  let own: Record<string, string> = {};
  let when: ShellCommand['when'] = ';';
  let takesShell = false;
  const variables = { ...env };
  const end = () => {
    if (words[0] === 'exec') words.shift();
    const names = Object.keys(own);
    if (words.length === 0 && names.length > 0) {
      // Variables of the shell alone, unless other programs know them already.
      takesShell ||= when !== ';' || names.some((name) => name in env);
      Object.assign(variables, own);
      words.push(':');
    }
    takesShell ||= OF_SHELL.test(words[0] ?? '');
    if (words.length > 0) commands.push({ words, env: own, when, isBuiltIn: BUILT_IN.has(words[0]!) });
    words = [];
    own = {};
  };
  for (const [, space, operator, word, other] of text.replaceAll('\\\n', '').matchAll(TOKEN)) {
    if (other !== undefined) return null;
    if (space !== undefined) continue;
    if (operator !== undefined) {
      const before = commands.length;
      end();
      // A line may end after an operator.
      if (operator !== '\n') when = operator as ShellCommand['when'];
      else if (commands.length > before) when = ';';
      continue;
    }
    const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word!) ?? [];
    if (words.length === 0 && name !== undefined) own[name] = expanded(value!, variables);
    else words.push(...wordsOf(word!, variables));
  }
  end();
  return takesShell ? null : commands;
}

/** Expands a word. A variable without quotes may make several words of it, or none. */
function wordsOf(word: string, env: Readonly<Record<string, string>>): string[] {
  const all = expanded(word, env, (value) => value.replace(/\s+/g, '\0')).split('\0');
  return /['"]/.test(word) ? all : all.filter((one) => one !== '');
}

/** Removes quotes from a word, and fills in variables. `unquoted`: changes the values of those without quotes. */
function expanded(
  word: string,
  env: Readonly<Record<string, string>>,
  unquoted = (value: string) => value,
): string {
  const filled = (text: string) =>
    text.replace(/\\([\\"$`\n])|\$\{?(\w+)\}?/g, (_, plain, name) => plain ?? env[name] ?? '');
  return word.replace(PIECE, (_, single, double, escaped, name, plain) => {
    if (double !== undefined) return filled(double);
    return single ?? escaped ?? plain ?? unquoted(env[name] ?? '');
  });
}
