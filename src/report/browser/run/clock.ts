import type { Header } from '../format/header.ts';

/** A unit of time. `nanos` is 1 if times are only event numbers. */
interface Unit {
  readonly nanos: number;
  readonly name: string;
}

const EVENTS: Unit = { nanos: 1, name: '' };
const MILLISECONDS: Unit = { nanos: 1e6, name: ' ms' };
const SECONDS: Unit = { nanos: 1e9, name: ' s' };

let unit = SECONDS;

/** Chooses the page's time unit from the run's duration. Call it once. */
export function setUnit({ end, timed }: Pick<Header, 'end' | 'timed'>): void {
  unit = !timed ? EVENTS : end < 2e7 ? MILLISECONDS : SECONDS;
}

export function isTimed(): boolean {
  return unit !== EVENTS;
}

/** Formats a time with its unit, to a precision of `precision` ns. */
export function moment(time: number, precision = unit.nanos / 1000): string {
  return isTimed() ? `${digits(time, precision)}${unit.name}` : `event ${Math.round(time)}`;
}

export function digits(time: number, precision: number): string {
  return (time / unit.nanos).toFixed(Math.max(0, Math.ceil(Math.log10(unit.nanos / precision) - 1e-9)));
}

export function unitName(): string {
  return unit.name;
}

export function duration(nanos: number): string {
  if (!isTimed()) return `${Math.round(nanos)} events`;
  if (nanos >= 1e9) return `${(nanos / 1e9).toFixed(2)} s`;
  if (nanos >= 1e6) return `${(nanos / 1e6).toFixed(nanos < 1e7 ? 1 : 0)} ms`;
  return `${Math.round(nanos / 1e3)} µs`;
}
