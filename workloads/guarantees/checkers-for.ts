import type { Checker } from '../../checkers/checker.ts';
import { own } from '../../src/core/world/own.ts';
import type { Guarantee } from '../../src/core/world/system.ts';
import { deadlineFor } from '../shared/guarantees.ts';
import type { WorkloadOptions } from '../shared/workload.ts';
import { onOwnNodes } from './own-nodes.ts';
import { GUARANTEE_TABLE, IMPLIES, type Row, SESSION_BASED } from './table.ts';

type Claims = Pick<WorkloadOptions, 'guarantees' | 'inTime'>;

export const ACROSS_NODES = 'sessions-across-nodes' satisfies Guarantee;

/** Beside an isolation level, these guarantees describe only operations on single objects. */
const SINGLE_OBJECT: readonly Guarantee[] = [
  'linearizable',
  'linearizable-elements',
  'sequential',
  'regular',
];

/**
 * Returns a workload's checkers for a system's guarantees. Each checker names the guarantees that it verifies. For a guarantee that
 * the workload cannot test, it checks the strongest implied guarantees that it can.
 */
export function checkersFor(workload: keyof typeof GUARANTEE_TABLE, claims: Claims): Checker[] {
  const { applies, cells, coversWeaker, besides }: Row = GUARANTEE_TABLE[workload];
  const testable = Object.keys(cells) as Guarantee[];
  const guarantees = guaranteesFor(workload, claims.guarantees);
  const wanted = declaredIn({ ...claims, guarantees }).flatMap((name) =>
    strongest(testable.filter((other) => impliedBy(name).has(other))),
  );
  const candidates = testable.filter((name) => wanted.includes(name));
  const used = coversWeaker ? strongest(candidates) : candidates;
  const moves = guarantees.includes(ACROSS_NODES) && appliesTo(workload, ACROSS_NODES);
  const checkers = used.flatMap((name) => {
    const verified = [
      ...applies.filter((other) => impliedBy(name).has(other)),
      ...(name === 'eventual' ? ['convergence'] : []),
      ...(moves && [...impliedBy(name)].some(isSessionBased) ? [ACROSS_NODES] : []),
    ];
    return cells[name]!(claims).map((checker) => ({
      ...(isSessionBased(name) && !moves ? onOwnNodes(checker) : checker),
      guarantees: verified,
    }));
  });
  return [...checkers, ...(besides?.(used) ?? [])];
}

/**
 * Returns the declared guarantees that bind a workload. A system with linearizable keys and snapshot isolation does not claim strict
 * serializability, so its transactions are checked only against the isolation level.
 */
export function guaranteesFor(workload: string, declared: readonly Guarantee[]): readonly Guarantee[] {
  const isolationLevels = impliedBy('serializable');
  return appliesTo(workload, 'serializable') && declared.some((name) => isolationLevels.has(name))
    ? declared.filter((name) => !SINGLE_OBJECT.includes(name))
    : declared;
}

/** Whether a guarantee applies to the operations of a workload in the table. */
export function appliesTo(workload: string, guarantee: string): boolean {
  const name = guarantee === 'convergence' ? 'eventual' : guarantee;
  const row = own<Row>(GUARANTEE_TABLE, workload);
  if (name === ACROSS_NODES) return SESSION_BASED.some((other) => row?.cells[other] !== undefined);
  return row?.applies.some((other) => other === name) ?? false;
}

/** Whether the system claims that its replicas converge. */
export function claimsConvergence(claims: Claims): boolean {
  return declaredIn(claims).some((name) => impliedBy(name).has('eventual'));
}

/** Whether the system claims sequential or causal consistency, or a session guarantee. */
export function claimsSessions({ guarantees }: Claims): boolean {
  return guarantees.some(isSessionBased);
}

function isSessionBased(guarantee: Guarantee): boolean {
  return SESSION_BASED.some((name) => name === guarantee);
}

function declaredIn(claims: Claims): readonly Guarantee[] {
  return deadlineFor(claims, 'convergence') ? [...claims.guarantees, 'eventual'] : claims.guarantees;
}

/** A guarantee, and all guarantees that follow from it. */
export function impliedBy(guarantee: Guarantee): ReadonlySet<Guarantee> {
  const implied = new Set([guarantee]);
  for (const name of implied) for (const weaker of IMPLIES[name] ?? []) implied.add(weaker);
  return implied;
}

function strongest(guarantees: readonly Guarantee[]): Guarantee[] {
  return guarantees.filter(
    (name) => !guarantees.some((other) => other !== name && impliedBy(other).has(name)),
  );
}
