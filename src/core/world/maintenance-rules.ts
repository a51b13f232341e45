/** The maintenance that a test permits, besides restarts and operations. */
export interface MaintenanceRules {
  /** Whether the nodes start in the previous release. */
  readonly hasPrevious: boolean;
  readonly permitsRollback: boolean;
}

/** Describes the first mistake in a deployment's declarations for maintenance. */
export function problemWithMaintenance(deployment: Readonly<Record<string, unknown>>): string | undefined {
  if (typeof (deployment.permitsRollback ?? false) !== 'boolean')
    return 'permitsRollback must be true or false';
  return undefined;
}
