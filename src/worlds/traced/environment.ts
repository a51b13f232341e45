import { LINE_VARIABLES } from '../../core/world/program-lines.ts';
import type { Semantics } from '../../core/world/semantics.ts';

/** Variables in the environment of every traced program. Python must not leave files beside its programs: the next run would find them. */
export const ENVIRONMENT = { LANG: 'C.UTF-8', TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1' } as const;

/** The variables of every traced node of a spec test. The size of the environment affects a program's timing. */
export function environmentOf({ omitsLineVariables }: Semantics): Readonly<Record<string, string>> {
  return omitsLineVariables ? ENVIRONMENT : { ...ENVIRONMENT, ...LINE_VARIABLES };
}

/**
 * The variables of a traced server. On one core, Go runs no other goroutine for a while after one enters fsync, which hides every bug
 * where a response overtakes its sync.
 */
export function serverEnvironmentOf(semantics: Semantics): Readonly<Record<string, string>> {
  return semantics.serialGo ? environmentOf(semantics) : { ...environmentOf(semantics), GOMAXPROCS: '2' };
}
