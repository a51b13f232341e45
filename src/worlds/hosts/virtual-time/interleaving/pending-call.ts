import type { HostCall } from '../../../../../checkers/serial/outcome.ts';
import { ANYTHING, type Call, type CallResult } from '../../../../core/protocols/call.ts';
import type { Release } from '../../../sim/traffic.ts';

/** The ways to disturb a call. They are valid only while the call is being reported. */
export interface CallControls {
  /** Delays the request, the response, or the commit inside the server. Returns undefined if that is impossible. */
  hold(part?: 'response' | 'commit'): Release | undefined;
  fail(): void;
  loseResponse(): void;
}

/** The origin of a call. */
export interface CallSource extends Pick<HostCall, 'from' | 'to'> {
  /** The simulated Node.js process that makes the call. */
  readonly owner: object | null;
  readonly isHttp: boolean;
  /** The connection, if the call has one. */
  readonly channel: object | undefined;
  /** Whether that connection may carry the calls of several operations at once. */
  readonly isShared: boolean;
  readonly isSynchronous?: boolean;
}

const MAX_TEXT = 300;

/** The most names of data that a call lists. More stand for anything. */
const MAX_NAMES = 64;

/** A call that a program is about to make. The commands of one write, such as a pipeline, are one call, since nothing can come between them. */
export class PendingCall {
  readonly source: CallSource;
  readonly controls: CallControls;
  onResult: (() => void) | undefined;
  private readonly parts: Call[];
  private result: CallResult | undefined;

  constructor(parts: readonly Call[], source: CallSource, controls: CallControls) {
    this.parts = [...parts];
    this.source = source;
    this.controls = controls;
  }

  get owner(): object | null {
    return this.source.owner;
  }

  get channel(): object | undefined {
    return this.source.channel;
  }

  get text(): string {
    return this.parts.map(({ text }) => text).join('; ');
  }

  get hasResult(): boolean {
    return this.result !== undefined;
  }

  get transaction(): Call['transaction'] {
    return this.parts.at(-1)!.transaction;
  }

  get isHttp(): boolean {
    return this.source.isHttp;
  }

  get effect(): Call['effect'] {
    const has = (effect: Call['effect']) => this.parts.some((part) => part.effect === effect);
    return has('write') ? 'write' : has('uncommitted') ? 'uncommitted' : 'none';
  }

  /** The call as plain data, as far as it is known. */
  get data(): HostCall {
    const { parts, effect, result } = this;
    const { from, to } = this.source;
    const names = (kind: 'reads' | 'writes' | 'locks') => {
      const all = [...new Set(parts.flatMap((part) => part[kind]))];
      return all.length > MAX_NAMES ? [ANYTHING] : all;
    };
    const joined = (texts: Iterable<string>) => [...texts].join('; ').slice(0, MAX_TEXT);
    return {
      ...parts.at(-1)!,
      ...{ from, to, effect, result, reads: names('reads'), writes: names('writes'), locks: names('locks') },
      text: joined(parts.map(({ text }) => text)),
      pattern: joined(new Set(parts.map(({ pattern }) => pattern))),
      lease: parts.find(({ lease }) => lease !== undefined)?.lease,
    };
  }

  addResult(part: Call, { reads = part.reads, writes, locks = part.locks, ...result }: CallResult): void {
    this.onResult?.();
    const i = this.parts.indexOf(part);
    if (this.result?.error === undefined) this.result = result;
    if (i < 0) return;
    const effect =
      writes === undefined
        ? part.effect
        : writes.length === 0
          ? 'none'
          : part.effect === 'uncommitted'
            ? part.effect
            : 'write';
    this.parts[i] = { ...part, reads, writes: writes ?? part.writes, locks, effect };
  }
}
