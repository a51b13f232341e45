import type { Key, Op } from '../../histories/op.ts';
import { threadOf } from '../../src/core/generator/context.ts';
import type { Thread } from '../../src/core/generator/generator.ts';

const MAX_DEPENDENCIES = 3;

/**
 * Aims reads at causal dependencies. A client that has read a value next reads the registers that its writer had used just before.
 * Among many registers, a random read would seldom hit one of them.
 */
export class DependentReads {
  /** For each thread, the keys that it last wrote or found a value in. */
  private readonly used = new Map<Thread, readonly Key[]>();
  private readonly writes = new Map<
    unknown,
    { readonly writer: Thread; readonly dependencies: readonly Key[] }
  >();
  private readonly planned = new Map<Thread, Key[]>();

  observe({ process, type, f, key, value }: Op, concurrency: number): void {
    if (key === undefined) return;
    const thread = threadOf(process, concurrency);
    const used = this.used.get(thread) ?? [];
    if (type === 'invoke' && value !== null)
      this.writes.set(Array.isArray(value) ? value[1] : value, { writer: thread, dependencies: used });
    if (type !== 'ok' || (f === 'read' && value === null)) return;
    this.used.set(thread, [...used.filter((other) => other !== key), key].slice(-MAX_DEPENDENCIES));
    const write = f === 'read' ? this.writes.get(value) : undefined;
    if (write !== undefined && write.writer !== thread && !this.planned.has(thread))
      this.planned.set(
        thread,
        write.dependencies.filter((other) => other !== key),
      );
  }

  /** The key that a thread should read next, if any. */
  next(thread: Thread): Key | undefined {
    const key = this.planned.get(thread)?.pop();
    if (key === undefined) this.planned.delete(thread);
    return key;
  }
}
