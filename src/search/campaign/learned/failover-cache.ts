import { createHash } from 'node:crypto';
import * as z from 'zod';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { TestSpec } from '../../../core/spec/test-spec.ts';
import { LearnedFile } from '../../../store/learned-file.ts';
import { buildIdWith } from '../build.ts';

const schema = z.object({ build: z.string(), failover: z.number().positive().optional() });

/** The time in ns, if the probe has seen a failover. */
interface ProbeResult {
  readonly failover?: number | undefined;
}

/** Keeps the result of one failover probe for later campaigns, until Momus or the system's code changes. */
export class FailoverCache {
  private readonly file: LearnedFile<z.infer<typeof schema>>;
  private readonly build: string;

  constructor(store: string, test: ResolvedSpec, probe: TestSpec) {
    const parts = JSON.stringify([test.spec.system, test.spec.systemParameters, probe.nodes, probe.nemeses]);
    const key = createHash('sha256').update(parts).digest('hex').slice(0, 16);
    this.file = new LearnedFile(store, `failover/${key}`, schema);
    this.build = buildIdWith([test]);
  }

  /** Returns undefined if the file is missing, damaged or from another build. */
  read(): ProbeResult | undefined {
    try {
      const stored = this.file.read();
      return stored?.build === this.build ? stored : undefined;
    } catch {
      return undefined;
    }
  }

  write({ failover }: ProbeResult): void {
    this.file.write({ build: this.build, failover });
  }
}
