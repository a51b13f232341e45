import { expect, test } from 'vitest';
import { condaCommand, debianPackages, describePackage } from '../../../src/worlds/servers/packages.ts';

const ETCD = { package: 'etcd-server' };
const MONGODB = { package: 'mongodb', source: 'conda-forge' } as const;

test('a package that Debian lacks is never passed to apt', () => {
  expect(debianPackages([ETCD, MONGODB, ETCD])).toEqual(['etcd-server']);
  expect(condaCommand([ETCD, MONGODB])).toBe('micromamba create -p DIR -c conda-forge mongodb');
  expect(condaCommand([ETCD])).toBeNull();
});

test('a package is named with its source', () => {
  expect([ETCD, MONGODB].map(describePackage)).toEqual([
    'Debian package etcd-server',
    'conda-forge package mongodb',
  ]);
});
