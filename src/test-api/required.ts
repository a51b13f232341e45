// The entry point for `require('momus/test')`: the exports of `index.ts`, but without its top-level `await`, which `require` can't load.
import { requiredRunner } from './runners/runner.ts';
import type { Test } from './runners/test.ts';

export * from '../worlds/hosts/real-time/current-tools.ts';

export const test: Test = requiredRunner();
