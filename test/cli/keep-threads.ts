import { createRequire } from 'node:module';
import type { Piscina as Pool } from 'piscina';
import { beforeAll, vi } from 'vitest';

type Options = ConstructorParameters<typeof Pool>[0];

/**
 * Lets the commands that this test file runs in its own process reuse the worker threads of earlier commands. A new thread
 * costs more than a second, because it loads Momus, warms up the JIT and starts its own worker processes. Do not use it if tests
 * edit a module after a run, rely on its initial state, or change `process.env`.
 */
export function keepThreads(): void {
  beforeAll(() => {
    const piscina = createRequire(import.meta.url)('piscina') as { Piscina: typeof Pool };
    const { Piscina } = piscina;
    const idle = new Map<string, Pool>();

    /** The part of a pool that `RunPool` uses. */
    class KeptPool {
      private readonly key: string;
      private readonly pool: Pool;
      private activeTasks = 0;
      private isReleased = false;

      constructor(options: Options) {
        this.key = JSON.stringify(options);
        this.pool = idle.get(this.key) ?? new Piscina(options);
        idle.delete(this.key);
      }

      run(...args: Parameters<Pool['run']>): Promise<unknown> {
        this.activeTasks++;
        return this.pool.run(...args).finally(() => this.activeTasks--);
      }

      async destroy(): Promise<void> {
        if (this.isReleased) return;
        this.isReleased = true;
        if (this.activeTasks > 0 || idle.has(this.key)) await this.pool.destroy();
        else idle.set(this.key, this.pool);
      }
    }

    const spy = vi.spyOn(piscina, 'Piscina', 'get').mockReturnValue(KeptPool as never);
    return async () => {
      spy.mockRestore();
      await Promise.all([...idle.values()].map((pool) => pool.destroy()));
    };
  });
}
