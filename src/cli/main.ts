#!/usr/bin/env node
import { enableCompileCache } from 'node:module';
import { COMPILE_CACHE } from '../core/runtime/cache-directory.ts';

// The cache serves only the modules that are loaded after this call.
enableCompileCache(COMPILE_CACHE);
await import('./start.ts');
