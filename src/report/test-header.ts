import { worldName } from '../core/spec/auto-world.ts';
import type { ResolvedSpec } from '../core/spec/resolve.ts';
import { shortNemeses, shortParameters, shortWorkload } from '../core/spec/short-form.ts';
import { counted, grouped } from '../core/text/counts.ts';
import { formatDuration } from '../core/world/nanos.ts';
import { sanitizeName, wrap } from './layout.ts';
import type { Style } from './style.ts';

/** Describes the test that is about to run, in about two lines. */
export function testHeader(resolved: ResolvedSpec, seeds: string, { paint, width }: Style): string {
  const { spec } = resolved;
  const sabotage = spec.sabotage === undefined ? [] : [`sabotaged on purpose: ${spec.sabotage}`];
  const parameters = shortParameters(resolved).map((parameter) => `param ${parameter}`);
  if (resolved.kind === 'function') {
    const details = [spec.workload, ...parameters, `${worldName(spec)} world`, seeds, ...sabotage];
    return `${paint.bold(sanitizeName(spec.system))}\n${wrapBetween(details.map(sanitizeName), width)}`;
  }
  const bugs = spec.bugs.length === 0 ? '' : ` with ${spec.bugs.join(' and ')}`;
  const nemeses = resolved.nemeses.length === 0 ? '' : shortNemeses(resolved, ', ');
  const details = [
    ...parameters,
    `workload ${shortWorkload(resolved)}`,
    spec.script ? 'scripted faults' : nemeses === '' ? 'no nemesis' : `nemesis ${nemeses}`,
    counted(spec.nodes, 'node'),
    counted(spec.concurrency, 'client'),
    `${grouped(spec.rate)} operations/s${spec.burst === undefined ? '' : ` in bursts of ${spec.burst}`}`,
    ...(spec.failover === undefined ? [] : [`failover ${formatDuration(spec.failover)}`]),
    formatDuration(spec.timeLimit),
    seeds,
    ...sabotage,
  ];
  return `${paint.bold(sanitizeName(`${spec.system}${bugs}`))}\n${paint.dim(wrapBetween(details.map(sanitizeName), width))}`;
}

/** Wraps a list of details, breaking lines only between details or after a comma. */
function wrapBetween(details: readonly string[], width: number): string {
  const unbroken = details.map((detail) => detail.replace(/(?<!,) /g, '\u00a0'));
  return wrap(unbroken.join('\u00a0· '), width).replaceAll('\u00a0', ' ');
}
