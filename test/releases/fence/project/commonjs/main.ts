import { stdout } from 'node:process';

stdout.write(typeof module);
