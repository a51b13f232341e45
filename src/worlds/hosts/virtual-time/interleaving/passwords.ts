import type { ProgramToRun } from '../../../node/process/program.ts';

/** The most passwords that are tried, since each attempt is a login. */
const MAX_PASSWORDS = 8;

const PASSWORD_NAME = /pass(word|wd)?$|pwd$/i;
const PASSWORD_IN_TEXT = /:\/\/[^/:@\s]*:([^@\s]+)@|\b(?:password|pwd)=([^\s;&]+)/i;

/** The passwords in the variables, URLs and flags with which the test has started these programs. */
export function passwordsIn(programs: readonly Pick<ProgramToRun, 'env' | 'args'>[]): string[] {
  const settings = programs.flatMap(({ env, args }) => [
    ...Object.entries(env).filter(([name]) => !/^(OLD)?PWD$/.test(name)),
    ...args.map((value, i) => [args[i - 1] ?? '', value] as const),
  ]);
  const passwords = settings.flatMap(([name, value]) => {
    const [, inUrl, inList] = PASSWORD_IN_TEXT.exec(value) ?? [];
    return PASSWORD_NAME.test(name) ? [value] : inUrl === undefined ? (inList ?? []) : [unescaped(inUrl)];
  });
  return [...new Set(passwords)].filter((password) => password !== '').slice(0, MAX_PASSWORDS);
}

function unescaped(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
