import { stdout } from 'node:process';

stdout.write([typeof module, typeof import.meta.url].join());
