export { type CompatibleServer, compatibleServer } from './compatible/compatible-server.ts';
export * from './toolkit.ts';
