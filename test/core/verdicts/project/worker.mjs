import { raise } from './raise.mjs';

await raise(process.argv.at(-1));
