import type { Computer } from './computer.ts';

/** Variables that describe the host computer, its user or its engine, and would be wrong in the container. */
const HOST_SPECIFIC = new RegExp(
  `^(${[
    'PATH|HOME|PWD|OLDPWD|SHELL|SHLVL|_|USER|LOGNAME|HOSTNAME|TMPDIR|TMP|TEMP|LANG|LANGUAGE|LC_.*|TERMINFO.*|XDG_.*',
    'LD_.*|DYLD_.*|__CF.*|SSH_.*|SSL_CERT_.*|DOCKER_.*|CONTAINER_HOST|npm_.*|NODE|NODE_(?!ENV$).*',
    'JAVA_HOME|PYTHONHOME|VIRTUAL_ENV|GEM_HOME|GEM_PATH',
    'PATHEXT|ComSpec|OS|SystemRoot|USERPROFILE',
  ].join('|')})$`,
  'i',
);

/** Lists the user's environment variables that are passed to the container, since tests and compose files read them. */
export function passedVariables({ env }: Computer): string[] {
  return Object.keys(env).filter((name) => /^[A-Za-z_]\w*$/.test(name) && !HOST_SPECIFIC.test(name));
}

/**
 * Builds `--env` flags. Variables in `passed` are given without a value, so they inherit the client's value and secrets
 * stay off the command line.
 */
export function variableFlags(
  values: Readonly<Record<string, string>>,
  passed: readonly string[] = [],
): string[] {
  return [
    ...passed.filter((name) => !Object.hasOwn(values, name)),
    ...Object.entries(values).map(([name, value]) => `${name}=${value}`),
  ].flatMap((variable) => ['--env', variable]);
}
