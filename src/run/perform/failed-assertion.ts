import { InvariantError } from '../../core/faults/invariant.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { testArguments } from '../../core/spec/short-form.ts';
import { hasNonFlagSettings } from '../../core/spec/test-spec.ts';

/** Adds the seed and the command of a run to the report of a failed assertion. Returns other errors unchanged. */
export function withRun(error: unknown, resolved: ResolvedSpec): unknown {
  if (!(error instanceof InvariantError)) return error;
  const { spec } = resolved;
  const command = `momus ${testArguments(resolved).join(' ')}`;
  // Flags cannot express a script, a branch or a crash point, so the command does not reproduce those runs.
  return error.with(
    hasNonFlagSettings(spec) || spec.branch !== undefined
      ? `The run was a variant of: ${command}`
      : `To reproduce: ${command}`,
  );
}
