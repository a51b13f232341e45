// Every export of 0.6.0: those of 0.5.0, and three more.
export {
  consumerGroupsIn as servers_consumerGroupsIn,
  REDIS_READS as servers_REDIS_READS,
  readFullStream as servers_readFullStream,
} from 'momus/servers';
export * from './exports-0.5.0.ts';
