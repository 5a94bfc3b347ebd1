import { expect, it } from 'vitest';
import { classifyStatement } from './operation.ts';

it.each([
  ['/** report */ select 1', 'read'],
  ['/*\n * a / b\n **/ /**/ (select 1)', 'read'],
  ['-- report\r\nselect 1', 'read'],
  ['/* not select * */ delete from t /* all */', 'write'],
  ['/* /* nested */ select */ delete from t', 'other'],
  ['/* select', 'other'],
])('classifies the commented statement %j as %s', (sql, kind) => {
  expect(classifyStatement(sql).kind).toBe(kind);
});

it.each([
  ["WITH x(a) AS (SELECT 'z') REPLACE INTO notes SELECT a FROM x", 'write'],
  ["WITH x(a) AS (SELECT 'z') SELECT replace (a, 'z', 'y') FROM x", 'read'],
])('classifies %s as %s', (sql, kind) => {
  expect(classifyStatement(sql).kind).toBe(kind);
});
