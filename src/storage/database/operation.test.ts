import { expect, it } from 'vitest';
import { classifyStatement } from './operation.ts';

it.each([
  ['/** report */ select 1', 'read'],
  ['/*\n * a / b\n **/ /**/ (select 1)', 'read'],
  ['-- report\r\nselect 1', 'read'],
  ['/* not select * */ delete from t /* all */', 'write'],
  ['/* /* nested */ select */ delete from t', 'other'],
  ['/* select', 'other'],
  ['; /* all */ delete from t', 'write'],
])('classifies the commented statement %j as %s', (sql, kind) => {
  expect(classifyStatement(sql).kind).toBe(kind);
});

it.each([
  ["WITH x(a) AS (SELECT 'z') REPLACE INTO notes SELECT a FROM x", 'write'],
  ["WITH x(a) AS (SELECT 'z') SELECT replace (a, 'z', 'y') FROM x", 'read'],
  ['WITH x AS (SELECT 1) UPDATE"notes"SET a = 1', 'write'],
  ['WITH x AS (SELECT 1) UPDATE[notes]SET a = 1', 'write'],
  ['WITH x AS (SELECT 1) DELETE/* all */FROM notes', 'write'],
  ['WITH x AS (SELECT 1) REPLACE -- one\n INTO`notes` VALUES (1)', 'write'],
  ['WITH x AS (SELECT 1 AS [a--b]) UPDATE /* all */ notes SET a = 1', 'write'],
  ['WITH x AS (INSERT/**/INTO notes VALUES (1) RETURNING a) SELECT a FROM x', 'write'],
  [`WITH x AS (SELECT "last update" FROM t WHERE a IN ('update', 'delete')) SELECT * FROM x`, 'read'],
  ['WITH x AS (SELECT t.merge, merge(a), max(t.update) FROM t) SELECT * FROM x', 'read'],
  ['WITH x AS (SELECT a FROM t WHERE t.delete>0 ORDER BY t.merge) SELECT * FROM x', 'read'],
  ["WITH x AS (SELECT merge-1, merge / 2, update->>'a', `update` FROM t) SELECT * FROM x", 'read'],
  [`WITH x AS (SELECT "last update time", 'please delete me' FROM t) -- update later\nTABLE x`, 'read'],
  ['WITH x AS (DELETE/* /* a */ */FROM t RETURNING a) SELECT * FROM x', 'write'],
  ["WITH x AS (SELECT E'\\'') DELETE FROM t WHERE a = ''", 'write'],
  ["WITH [it's] AS (SELECT 1) UPDATE't'SET a = ''", 'write'],
])('classifies %s as %s', (sql, kind) => {
  expect(classifyStatement(sql).kind).toBe(kind);
});
