// @module-tag slow
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import { worldsOf } from '../../src/core/world/system.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';

const PROGRAMS = Object.values(registry.systems).filter((system) => worldsOf(system)[0] === 'sim');

/** What a message is once it has been over a wire. */
function carried(content: unknown): unknown {
  return content instanceof Uint8Array ? content : JSON.parse(JSON.stringify(content) ?? 'null');
}

// So that the very programs run as processes too, with a wire between them.
test.each(PROGRAMS.map((system) => [system.name, system] as const))(
  'what %s sends is plain JSON or bytes',
  async (name) => {
    const damaged: unknown[] = [];
    const short = { timeLimit: 1e9, settle: 0.2e9, rate: 10 };
    const resolved = resolveSpec({ ...short, system: name, seed: 3 }, registry);
    await runSpec(resolved, {
      onHappening: (happening) => {
        if (happening.what !== 'sent') return;
        const { content } = happening;
        const received = carried(content);
        // Most messages pass this stricter comparison, which is much faster.
        if (isDeepStrictEqual(received, content)) return;
        try {
          expect(received).toEqual(content);
        } catch {
          damaged.push(content);
        }
      },
    });
    expect(damaged.slice(0, 2)).toEqual([]);
  },
);
