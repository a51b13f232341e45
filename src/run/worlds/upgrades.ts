import { UsageError } from '../../core/errors/usage-error.ts';
import type { SystemTest } from '../../core/spec/resolve.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { requirePrograms } from '../../worlds/local/programs/missing.ts';
import { installedIn } from '../../worlds/local/programs/required.ts';

/** Throws a `UsageError` if an upgrade's target version is not installed, since the nodes would silently not upgrade. */
export function requireUpgradeVersions(
  { spec, nemeses }: SystemTest,
  { requires = [] }: ProcessDeployment,
): void {
  if (requires.length === 0)
    throw new UsageError('an upgrade needs a system that lists its programs in `requires`');
  const upgrading = nemeses.filter(({ nemesis, parameters }) =>
    nemesis.uses(parameters, spec.model).has('maintenance/upgrade'),
  );
  const versions = [
    ...upgrading.map(({ parameters }) => parameters.version),
    ...(spec.script?.faults ?? []).map((fault) => ('version' in fault ? fault.version : undefined)),
  ];
  for (const version of versions.filter((value) => typeof value === 'string')) {
    if (version !== '' && !version.startsWith('/'))
      throw new UsageError(
        `version: expected the absolute path of an installation, but got ${inQuotes(version)}`,
      );
    requirePrograms(installedIn(version, requires));
  }
}
