// A finding is identified by a class of faults, because one bug usually shows under each fault of a class.

import { isDamage, KILL, POWER_LOSS } from './fault-names.ts';

/** One of the four classes below, or the name of another destructive fault, such as `clock skew`. */
export type FaultClass = string;

export const NO_FAULT: FaultClass = 'no fault';
export const DELAY: FaultClass = 'delay';
export const CRASH: FaultClass = 'crash';

/** The mildest first. All other classes are worse than these. */
export const COMMON_CLASSES: readonly FaultClass[] = [NO_FAULT, DELAY, CRASH, POWER_LOSS];

const SHARED_CLASSES: ReadonlyMap<string, FaultClass> = new Map([
  [KILL, CRASH],
  ['restart', CRASH],
  ['full disk', 'disk error'],
]);

/** The classes whose faults also stop a process and start it again. */
const CRASHING: readonly FaultClass[] = [POWER_LOSS, 'upgrade', 'replaced disk'];

/** The class of a fault, which is named as in findings. */
export function classOf(fault: string): FaultClass {
  return SHARED_CLASSES.get(fault) ?? (isDamage(fault) ? fault : DELAY);
}

/** The distinct classes of these faults, the mildest first. */
export function classesOf(faults: readonly string[]): FaultClass[] {
  return [...new Set(faults.map(classOf))].sort().sort((a, b) => severityOf(a) - severityOf(b));
}

export function worstClassOf(faults: readonly string[]): FaultClass {
  return classesOf(faults).at(-1) ?? NO_FAULT;
}

export function severityOf(faultClass: FaultClass): number {
  const index = COMMON_CLASSES.indexOf(faultClass);
  return index < 0 ? COMMON_CLASSES.length : index;
}

/** Whether these faults can trigger a bug that needs this class. */
export function hasClass(faults: readonly string[], faultClass: FaultClass): boolean {
  return (
    faultClass === NO_FAULT ||
    faults.map(classOf).some((one) => one === faultClass || (faultClass === CRASH && CRASHING.includes(one)))
  );
}
