// Every export of 0.7.0: those of 0.6.0, and the following.
export type {
  LivenessGuarantee as main_LivenessGuarantee,
  LivenessProperty as main_LivenessProperty,
  MemberOperator as main_MemberOperator,
} from 'momus';
export {
  type ClientCommand as servers_ClientCommand,
  type LogAssertion as servers_LogAssertion,
  type MemberRules as servers_MemberRules,
  type ProgramClientOptions as servers_ProgramClientOptions,
  programClient as servers_programClient,
} from 'momus/servers';
export * from './exports-0.6.0.ts';
