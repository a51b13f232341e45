import type { Call, CallResult } from '../../../../src/core/protocols/call.ts';
import type { Contents } from '../../../../src/core/protocols/contents.ts';
import {
  type DiskCall,
  DiskWatch,
} from '../../../../src/worlds/hosts/virtual-time/interleaving/disk/disk-watch.ts';
import type { Simulation } from '../../../../src/worlds/sim/simulation.ts';
import type { Traffic } from '../../../../src/worlds/sim/traffic.ts';

/** The calls of a machine, and its contents. */
export interface Watched {
  readonly contents: Contents;
  readonly calls: Call[];
  /** One line for each call: the outcome of a transaction, or the pattern of any other call. */
  lines(): string[];
  /** Receives each call, and its number from 1. */
  disturb?: (call: DiskCall, number: number) => void;
}

/** Watches a machine whose programs run in `cwd`. */
export function watch({ traffic }: { readonly traffic: Traffic }, cwd: string): Watched {
  const machines = new Map([['host', { traffic, running: new Set([{ program: { cwd } }]) }]]);
  const calls: Call[] = [];
  const results = new Map<Call, CallResult>();
  const { contents } = new DiskWatch({ machines } as unknown as Simulation, 'host', {
    ignores: () => false,
    onCall: (call) => {
      calls.push(call.call);
      watched.disturb?.(call, calls.length);
    },
    onResult: (call, result) => results.set(call, result),
  });
  const lines = () =>
    calls.map((call) => results.get(call)?.text ?? results.get(call)?.error ?? call.pattern);
  const watched: Watched = { contents, calls, lines };
  return watched;
}

/** The changes of the program that counts to 2 and creates an order, in any language. */
export const CHANGES = {
  'files/count.json': {
    added: [{ path: 'count.json', content: { n: 2 } }],
    removed: [{ path: 'count.json', content: { n: 1 } }],
  },
  'files/orders': { added: [{ path: 'orders', content: { type: 'directory' } }], removed: [] },
  'files/orders/#': { added: [{ path: 'orders/17', content: { type: 'directory' } }], removed: [] },
};
