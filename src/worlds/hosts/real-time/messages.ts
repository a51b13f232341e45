import type { TestTask } from '../../../core/function-test/run/task.ts';
import type { RealWorld } from './providers.ts';

/** The one question that a process for tests in real time answers: which tests a file declares, or how a run of one ends. */
export type RealQuestion =
  | { readonly declaredIn: string }
  | { readonly run: TestTask; readonly world: RealWorld };
