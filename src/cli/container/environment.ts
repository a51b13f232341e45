import type { Computer } from './computer.ts';

/** Variables that describe the computer, its user or its engine: in the container they would be wrong. */
const OF_THE_COMPUTER = new RegExp(
  `^(${[
    'PATH|HOME|PWD|OLDPWD|SHELL|SHLVL|_|USER|LOGNAME|HOSTNAME|TMPDIR|TMP|TEMP|LANG|LANGUAGE|LC_.*|TERMINFO.*|XDG_.*',
    'LD_.*|DYLD_.*|__CF.*|SSH_.*|SSL_CERT_.*|DOCKER_.*|CONTAINER_HOST|npm_.*|NODE|NODE_(?!ENV$).*',
    'JAVA_HOME|PYTHONHOME|VIRTUAL_ENV|GEM_HOME|GEM_PATH',
    'PATHEXT|ComSpec|OS|SystemRoot|USERPROFILE',
  ].join('|')})$`,
  'i',
);

/** Names of the user's variables that the container gets too: tests and compose files read them. */
export function passedVariables({ env }: Computer): string[] {
  return Object.keys(env).filter((name) => /^[A-Za-z_]\w*$/.test(name) && !OF_THE_COMPUTER.test(name));
}

/** Flags that set variables. Those without a value get the client's own, so that no secret stands in a command line. */
export function variableFlags(
  set: Readonly<Record<string, string>>,
  passed: readonly string[] = [],
): string[] {
  return [
    ...passed.filter((name) => !Object.hasOwn(set, name)),
    ...Object.entries(set).map(([name, value]) => `${name}=${value}`),
  ].flatMap((variable) => ['--env', variable]);
}
