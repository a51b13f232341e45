import type { WholeScript } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';

/** A test whose script has all operations and faults. */
export type ScriptedSpec = TestSpec & { readonly script: WholeScript };
