/** A run failed because this machine lacks disk space or memory, which says nothing about the system under test. */
export class MachineError extends Error {
  readonly resource: 'disk' | 'memory';

  constructor(resource: 'disk' | 'memory', message: string) {
    super(message);
    this.resource = resource;
  }
}

/** Maximum depth of causes to follow, because an error may be its own cause. */
const MAX_CAUSES = 5;

/** Error codes of a full or read-only disk. */
const DISK_CODES: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EROFS'];

/** Whether an error comes from the real disk. Errors of a simulated disk have the same codes, but no `syscall` field. */
export function isDiskError(error: unknown, causes = MAX_CAUSES): boolean {
  if (error instanceof MachineError) return error.resource === 'disk';
  if (!(error instanceof Error) || causes < 0) return false;
  const { code, syscall } = error as NodeJS.ErrnoException;
  return (syscall !== undefined && DISK_CODES.includes(code)) || isDiskError(error.cause, causes - 1);
}
