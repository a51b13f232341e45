// Every export of 0.8.0: those of 0.7.0, and the following.
export type {
  Procedure as main_Procedure,
  ProcedureSteps as main_ProcedureSteps,
  Role as main_Role,
  Roles as main_Roles,
} from 'momus';
export {
  declaresRoles as servers_declaresRoles,
  type Procedure as servers_Procedure,
  type ProcedureSteps as servers_ProcedureSteps,
  type StopRules as servers_StopRules,
  startRoles as servers_startRoles,
} from 'momus/servers';
export * from './exports-0.7.0.ts';
