import { framesOf } from '../errors/stack-frames.ts';
import { thrownBy } from '../errors/thrown.ts';
import { BUSY_AFTER, type Standstill } from './standstill.ts';
import type { Whereabouts } from './where.ts';

/** The reason why a hanging run was aborted. Plain data. */
export interface Hang {
  readonly error: string;
  /** The owner of the hanging code: the user's program, or Momus. */
  readonly blame: 'servers' | 'momus';
}

const DESCRIPTIONS: Readonly<Record<Standstill, string>> = {
  computes: 'never yields: is there an infinite loop?',
  waits: 'is blocked forever: it and all programs that it started are idle',
};

/** Describes a hang, with its host and stack if they are known. `tester` is the host that runs the test's own code. */
export function describeHang(how: Standstill, where: Whereabouts | null, tester?: string): Hang {
  const { stack = '', host = null } = where ?? {};
  const frames = framesOf(stack, '');
  const calls = thrownBy({ stack, message: '' }).stack.map((call) => `\n    at ${call}`);
  return {
    error: `${programOn(host, tester)} ${DESCRIPTIONS[how]}${calls.join('')}`,
    blame: frames.length > 0 && frames.every(({ of }) => of === 'momus') ? 'momus' : 'servers',
  };
}

/** Formats the notice for a run that has used `BUSY_AFTER` ms of CPU time without progress. */
export function describeBusy(where: Whereabouts | null, tester?: string): string {
  const { stack = '', host = null } = where ?? {};
  const [call] = thrownBy({ stack, message: '' }).stack;
  const place = call === undefined ? '' : `, at ${call}`;
  return `no progress for ${BUSY_AFTER / 1_000} s: ${programOn(host, tester)} is busy${place}`;
}

function programOn(host: string | null, tester: string | undefined): string {
  if (host === null) return 'the run';
  return host === tester ? 'the test' : `a program on host ${host}`;
}
