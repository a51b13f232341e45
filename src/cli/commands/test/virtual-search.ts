import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { testArguments } from '../../../core/spec/short-form.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { isSimulated } from '../../../core/world/world.ts';

const RUNS = '20';

/**
 * Returns the arguments that search for a real-time test's failure in virtual time, where runs replay. Returns undefined
 * if the system cannot run in virtual time.
 */
export function virtualSearch(resolved: ResolvedSpec): string[] | undefined {
  if (resolved.kind !== 'system' || isSimulated(resolved.spec.world)) return undefined;
  const worlds = worldsOf(resolved.system);
  const world = worlds.includes('virtual') ? 'virtual' : worlds.find(isSimulated);
  // A command line cannot express a script.
  if (world === undefined || resolved.spec.script !== undefined) return undefined;
  const { hosts: _, linux, ...rest } = resolved.spec;
  const isFaulty = linux?.clientNetwork === 'faulty' && resolved.servers;
  const network = isFaulty ? ['--client-network', 'faulty'] : [];
  return [...testArguments({ ...resolved, spec: { ...rest, world } }), ...network, '--runs', RUNS, '--bail'];
}
