import { HANDLERS } from '../src/worlds/traced/calls/answer.ts';
import {
  missed,
  type Rejection,
  rejectionBy,
  UNSUPPORTED_FEATURES,
} from '../src/worlds/traced/calls/unsupported.ts';
import { CALL } from '../src/worlds/traced/trace/calls.ts';
import { FREE } from '../src/worlds/traced/trace/filter.ts';
import { tableOf } from './table-places.ts';

/** Results of refused calls, and what that means for programs. */
const MEANINGS: Readonly<Record<Rejection, string>> = {
  missed: "some programs don't work without them, so **the verdict names them**",
  unknown: '`ENOSYS`, as by an older kernel: programs do without',
  forbidden: '`EPERM`, as by the real kernel to everybody but root',
  unsupported: '`EOPNOTSUPP`, as by a file system without them',
};

/** Calls that are answered without a handler. */
const UNTRACED: ReadonlySet<string> = new Set([...FREE, 'rt_sigprocmask']);

/** Table of all that programs are refused in virtual time, made from the handlers of their system calls. */
export function refusalTable(): string {
  const refused = (refusal: Rejection): string[] =>
    Object.entries(CALL)
      .filter(([name, call]) => !UNTRACED.has(name) && rejectionBy(HANDLERS.get(call) ?? missed) === refusal)
      .map(([name]) => name)
      .sort()
      .map((name) => `\`${name}\``);
  const rows = Object.entries(MEANINGS).map(([refusal, meaning]) => [
    [
      ...refused(refusal as Rejection),
      ...(refusal === 'missed' ? Object.values(UNSUPPORTED_FEATURES) : []),
    ].join(', '),
    meaning,
  ]);
  return tableOf([['system calls', 'how they are refused'], ...rows]);
}
