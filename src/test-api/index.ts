import { runnerOf } from './runners/runner.ts';
import type { Test } from './runners/test.ts';

export type {
  Client,
  ClientsOptions,
  CommandResult,
  ComposedHosts,
  ComposeOptions,
  EventuallyOptions,
  FaultPlan,
  RecordOptions,
  StartOptions,
  TemplateOptions,
  TestHost,
  TestNetwork,
  TestTools,
  Time,
} from '../core/function-test/tools/test-tools.ts';
export * from '../worlds/hosts/real-time/current-tools.ts';
export type { Test, TestFunction, TestOptions } from './runners/test.ts';

/**
 * Declares a test. The test runner that loads the file gets one test per seed. To run a test in virtual time, the simulator loads
 * the file again, with a `test` that only collects declarations.
 */
export const test: Test = await runnerOf();
