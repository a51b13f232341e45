import { expect, test } from 'vitest';
import { goProjectOf } from '../../../src/worlds/traced/symbols/go-table.ts';

test.each([
  ['go.etcd.io/etcd/server/v3@v3.5.0/wal/wal.go', 'go.etcd.io/etcd'],
  ['/build/_build/src/go.etcd.io/bbolt/tx.go', 'go.etcd.io/bbolt'],
  ['/home/j.doe/go/pkg/mod/github.com/hashicorp/raft@v1.7.0/log.go', 'github.com/hashicorp/raft'],
  ['/go/src/github.com/acme/store/vendor/google.golang.org/grpc/server.go', 'google.golang.org/grpc'],
  ['/usr/lib/go-1.19/src/fmt/print.go', 'usr'],
  ['encoding/json/stream.go', 'encoding'],
  ['/src/store/cmd/main.go', 'src'],
])('the Go file %s belongs to the project %s', (file, project) => {
  expect(goProjectOf(file)).toBe(project);
});
