import path from 'node:path';

process.stdout.write(typeof path);
