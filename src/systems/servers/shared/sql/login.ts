/** How clients connect to an SQL server. */
export interface Login {
  readonly port?: number;
  readonly user?: string;
  readonly password?: string;
  readonly database?: string;
}
