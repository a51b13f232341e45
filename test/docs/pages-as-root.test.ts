// @module-tag slow
// @module-tag serial
import { testPages } from './run-page.ts';

// These pages start servers in real time, so vitest.config.ts runs this file with the other real-time tests.
testPages({ needRoot: true });
