// @module-tag slow
// @module-tag node-internals
import { join } from 'node:path';
import { runOnHost } from '../host.ts';
import { compareWithReal } from './compare-with-real.ts';

const PROGRAM = join(import.meta.dirname, 'threads-as-real.cjs');

compareWithReal('threads', PROGRAM, runOnHost(PROGRAM));
