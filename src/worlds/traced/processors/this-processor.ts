import { ARM64 } from './arm64/table.ts';
import type { Processor } from './processor.ts';
import { X86_64 } from './x86-64/table.ts';

/** This machine's architecture. Tracing is unavailable on any other (`support.ts`). */
export const PROCESSOR: Processor = process.arch === 'arm64' ? ARM64 : X86_64;
