import { createRequire } from 'node:module';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { memoize } from './memoize.ts';

// biome-ignore lint/suspicious/noExplicitAny: Node's internals have no types
export type Untyped = any;

/** One part of Node's C++ as its JavaScript library sees it: `internalBinding('fs')`, say. */
export type Binding = Record<PropertyKey, Untyped>;

/** Node's internals: its C++ bindings and the modules of its JavaScript library. */
export interface Internals {
  binding(name: string): Binding;
  /** A module of Node's library in the host's own realm: `internal/modules/esm/resolve`, say. */
  require(id: string): Untyped;
  /** Source text of each module of the library, by its name. */
  readonly sources: Readonly<Record<string, string>>;
  readonly ids: readonly string[];
  /** Fields of `internalBinding('builtins')`, read once: the native ones are made anew at each access. */
  readonly builtins: Binding;
}

/** Supported major versions of Node, each with its oldest supported minor version: earlier ones link ES modules differently. A test holds this equal to `engines` in package.json. */
const OLDEST_MINOR: Readonly<Record<number, number>> = { 20: 19, 22: 13, 24: 0, 26: 0 };

/** Flags of `node` without which a thread has no access to Node's internals. */
export const INTERNALS_FLAGS = ['--expose-internals', '--no-warnings'] as const;

/** Whether this thread was started with `INTERNALS_FLAGS`. */
export function seesInternals(): boolean {
  return process.execArgv.includes(INTERNALS_FLAGS[0]);
}

let known: Internals | undefined;

/** Node's internals. Only in a thread with `INTERNALS_FLAGS`; throws a `UsageError` on an unsupported version of Node. */
export function internals(): Internals {
  known ??= open();
  return known;
}

function open(): Internals {
  refuseUnknownNode(process.versions.node);
  const require = createRequire(import.meta.url);
  const { internalBinding } = require('internal/test/binding') as {
    readonly internalBinding: (name: string) => Binding;
  };
  if (internalBinding('config').hasInspector)
    leaveAsyncHooks(internalBinding('inspector'), require('internal/inspector_async_hook'));
  const builtins = { ...internalBinding('builtins') };
  const { natives, builtinIds } = builtins;
  // In newer versions only the deprecated `process.binding` gives the sources.
  const sources = natives ?? (process as unknown as OldProcess).binding('natives');
  return { binding: internalBinding, require: memoize(require), sources, ids: builtinIds, builtins };
}

/**
 * Keeps Node's `async_hooks` off when a debugger asks for asynchronous stacks, as editors do at once. The hooks would see the promises of all
 * realms, lose count where one simulated process interrupts another, and end this process. V8 by itself keeps the stacks of `await` and `then`.
 */
function leaveAsyncHooks(inspector: Binding, { disable }: { readonly disable: () => void }): void {
  const ignore = () => {};
  inspector.registerAsyncHook(ignore, ignore);
  disable();
}

interface OldProcess {
  binding(name: 'natives'): Readonly<Record<string, string>>;
}

/** Throws a `UsageError` on a version of Node whose internals are not supported. */
export function refuseUnknownNode(version: string): void {
  const [major, minor] = version.split('.').map(Number);
  if (minor! >= (OLDEST_MINOR[major!] ?? Number.POSITIVE_INFINITY)) return;
  throw new UsageError(
    `Node ${version}: unmodified programs run in the simulator on Node 20 (from 20.19), 22 (from 22.13), 24 and 26; start Momus with one of these`,
  );
}
