import { CallError } from '../../kernel/call-error.ts';
import type { Thread } from '../../kernel/kernel.ts';
import { unsupported } from '../unsupported.ts';

/** Constants by their names in Linux's headers. */
export type Constants = Readonly<Record<string, number>>;

/**
 * Classifies the values of one argument. A value that is neither `supported` nor `harmless` is refused, so that no call
 * succeeds without its effect. Unlisted values are refused like `optional` values, as by a kernel that is too old to know them.
 */
export interface Classification {
  /** Values that have their effect, through emulation or in the real kernel. */
  readonly supported: Constants;
  /** Values that are accepted without effect. They are hints, or Linux could behave as Momus does even if they are set. */
  readonly harmless?: Constants;
  /** Refused values for which programs have a fallback. The verdict names such a value only if a program dies of the error. */
  readonly optional?: Constants;
  /** Refused values on which programs may depend. Each use is a blind spot. */
  readonly missed?: Constants;
  /** The error for refused values, and exceptions by name. */
  readonly errno: number;
  readonly errnos?: Constants;
}

/** The allowed values of an argument: a set of flags, or one of several commands or options. */
export class AllowList {
  /** Names the kind of value, such as `fcntl command`. */
  readonly name: string;
  readonly values: Classification;
  private readonly allowed: ReadonlySet<number>;
  /** The union of the allowed flags, or null if the values are not flags. */
  private readonly mask: number | null;

  constructor(name: string, kind: 'flags' | 'choice', values: Classification) {
    const allowed = Object.values({ ...values.supported, ...values.harmless });
    this.name = name;
    this.values = values;
    this.allowed = new Set(allowed);
    this.mask = kind === 'flags' ? allowed.reduce((mask, flag) => mask | flag, 0) : null;
  }

  /** Records a value that is not allowed, and fails the call. A refused query (`isQuery`) is never a blind spot. */
  check(thread: Thread, value: number, isQuery = false): void {
    const { mask, values } = this;
    if (mask === null ? this.allowed.has(value) : (value & ~mask) === 0) return;
    const nameIn = (constants: Constants = {}): string | undefined =>
      Object.keys(constants).find((name) =>
        mask === null ? constants[name] === value : (constants[name]! & value & ~mask) !== 0,
      );
    const missed = nameIn(values.missed);
    const feature =
      missed ?? nameIn(values.optional) ?? `${this.name} 0x${((value & ~(mask ?? 0)) >>> 0).toString(16)}`;
    const errno = values.errnos?.[feature] ?? values.errno;
    if (missed !== undefined && !isQuery) unsupported(thread, feature, errno);
    else thread.process.unsupported.add(thread, feature, errno, false);
    throw new CallError(errno);
  }
}
