export type { ComposeOptions } from './read/read-compose.ts';
export { type ComposeClientContext, type ComposeSystem, composeSystem } from './system.ts';
