// A program written for 0.5.0.
import { type NodeLocation, registry, resolveSpec, runSpec } from 'momus';
import type { TestFunction, TestOptions } from 'momus/test';

/** The options of function tests. Only the type check uses them. */
export const OPTIONS: readonly TestOptions[] = [
  { interleave: true, accept: { 'difference:db.audit_log': 'best effort' } },
  { interleave: 30, slowStart: false },
];

/** Only the type check uses it. */
export const BODY: TestFunction = async ({ host }) => {
  await host('api').start('server.ts', { cwd: 'packages/api' });
};

/** Only the type check uses it. */
export const urlOf = ({ address }: NodeLocation): string => `http://${address}:8080`;

/** Runs a built-in system under kills and packet faults with the semantics of 0.5.0. */
export async function ownSpec() {
  const nemeses = [
    { name: 'kill', parameters: { interval: '300ms', duration: '200ms' } },
    { name: 'packet', parameters: { interval: '300ms' } },
  ];
  const spec = { system: 'raft', seed: 1, semantics: 7, nemeses, timeLimit: 2e9, settle: 1e9, recovery: 0 };
  const { outcome } = await runSpec(resolveSpec(spec, registry));
  return { valid: outcome.valid, fingerprint: outcome.fingerprint };
}
