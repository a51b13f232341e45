/** The account under which an image's programs start. */
export interface Account {
  readonly uid: number;
  readonly gid: number;
  /** Supplementary group IDs. */
  readonly groups: readonly number[];
  readonly home: string;
}

const NUMBER = /^\d+$/;

/** Splits a file such as /etc/passwd into rows of colon-separated fields. */
function parseRows(text: string): readonly (readonly string[])[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => line.split(':'));
}

/**
 * Looks up a user as `docker run --user` does. Returns an error message if the user or group does not exist. `userSpec` is
 * `user` or `user:group`, by name or ID; empty means root. With an explicit group, there are no supplementary groups.
 * `read` returns the text of a file in the image, or '' if it is missing.
 */
export function accountBy(userSpec: string, read: (path: string) => string): Account | string {
  const [name = '', groupName = ''] = userSpec.split(':');
  const nameOrId = name || '0';
  const user = parseRows(read('/etc/passwd')).find(
    ([userName, , id]) => userName === nameOrId || (NUMBER.test(nameOrId) && Number(id) === Number(nameOrId)),
  );
  if (user === undefined && !NUMBER.test(nameOrId)) return `/etc/passwd has no user ${nameOrId}`;
  const [userName = '', , id = nameOrId, group = '0', , home] = user ?? [];
  const account = { uid: Number(id), home: home || '/' };
  const groups = parseRows(read('/etc/group'));
  if (groupName === '') {
    const memberships = groups.filter(([, , , members = '']) => members.split(',').includes(userName));
    const groupIds = userName === '' ? [] : memberships.map(([, , gid]) => Number(gid));
    return { ...account, gid: Number(group), groups: groupIds };
  }
  const groupRow = groups.find(([rowName, , gid]) => rowName === groupName || gid === groupName);
  if (groupRow === undefined && !NUMBER.test(groupName)) return `/etc/group has no group ${groupName}`;
  return { ...account, gid: Number(groupRow?.[2] ?? groupName), groups: [] };
}
