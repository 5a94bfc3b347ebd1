// The queries here return the rows of `Catalog`.

/** PostgreSQL's FirstNormalObjectId. Lower ids belong to the system. */
const firstUserOid = 16_384;

/** Leaves out the objects of the system and of extensions, and those that are part of another object. */
const isOwn = (oid: string, dependencies = 'e,i'): string => `${oid} >= ${firstUserOid}
  AND ${oid} NOT IN (SELECT objid FROM pg_depend WHERE deptype = ANY ('{${dependencies}}'))`;

const columns = `SELECT attrelid || '.' || attnum AS identity, attname AS name,
    format_type(atttypid, atttypmod) AS type,
    (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum
      WHERE enumtypid IN (t.oid, t.typelem, t.typbasetype)) AS labels,
    attnotnull OR typnotnull AS "isNotNull",
    CASE WHEN attidentity != '' OR pg_get_expr(adbin, adrelid) LIKE 'nextval(%' THEN 'the next number'
      WHEN pg_get_expr(adbin, adrelid) LIKE 'NULL::%' THEN NULL
      ELSE coalesce(pg_get_expr(adbin, adrelid, true), typdefault) END AS default,
    CASE WHEN attidentity != '' THEN pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass::oid
      ELSE (SELECT min(seqrelid) FROM pg_depend JOIN pg_sequence ON seqrelid = refobjid
        WHERE classid = 'pg_attrdef'::regclass AND objid = pg_attrdef.oid) END::text AS counter,
    attidentity = 'a' OR attgenerated != '' AS "isGenerated",
    nullif(attcollation, typcollation)::regcollation::text AS collation
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

const namesOf = (numbers: string): string =>
  `ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (${numbers}))`;

/** A primary key, a unique constraint and a unique index over the same columns have one definition. */
const uniqueKeys = `SELECT 'constraint' AS kind,
    concat('unique (',
      (SELECT string_agg(pg_get_indexdef(indexrelid, n, true), ', '
          ORDER BY pg_get_indexdef(indexrelid, n, true))
        FROM generate_series(1, indnkeyatts) n), ')',
      CASE WHEN indnullsnotdistinct THEN ' nulls not distinct' END,
      CASE WHEN NOT indimmediate THEN ' deferrable' END,
      ' where ' || pg_get_expr(indpred, indrelid, true)) AS definition,
    CASE WHEN indexprs IS NULL THEN ${namesOf('indkey')} ELSE '{}' END AS columns,
    (SELECT conname FROM pg_constraint
      WHERE conrelid = c.oid AND conindid = indexrelid AND contype IN ('p', 'u')) AS name
  FROM pg_index WHERE indrelid = c.oid AND indisunique`;

const rules = `${uniqueKeys}
  UNION ALL SELECT 'constraint', replace(pg_get_constraintdef(oid, true), ' NOT VALID', ''),
      ${namesOf('conkey')}, NULL
    FROM pg_constraint WHERE conrelid = c.oid AND contype IN ('c', 'f', 'x') AND conparentid = 0
  UNION ALL SELECT 'trigger', pg_get_triggerdef(oid, true), '{}', NULL
    FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgenabled IN ('O', 'A')
  UNION ALL SELECT 'policy', concat_ws(' ', policyname, permissive, cmd, roles, qual, with_check), '{}', NULL
    FROM pg_policies WHERE schemaname = n.nspname AND tablename = c.relname
  UNION ALL SELECT 'rule', pg_get_ruledef(oid, true), '{}', NULL
    FROM pg_rewrite WHERE ev_class = c.oid AND rulename != '_RETURN' AND ev_enabled IN ('O', 'A')
  UNION ALL SELECT 'setting',
      concat_ws(' ', 'part of', inhparent::regclass, pg_get_expr(c.relpartbound, c.oid)), '{}', NULL
    FROM pg_inherits WHERE inhrelid = c.oid
  UNION ALL SELECT 'setting', setting, '{}', NULL FROM (VALUES
      ('row level security', c.relrowsecurity),
      ('forced row level security', c.relforcerowsecurity),
      ('unlogged', c.relpersistence = 'u'),
      ('materialized', c.relkind = 'm'),
      ('partition by ' || pg_get_partkeydef(c.oid), c.relkind = 'p'),
      ('owner ' || c.relowner::regrole, pg_get_userbyid(c.relowner) != session_user),
      ('disabled foreign keys',
        EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgisinternal AND tgenabled = 'D')),
      (c.reloptions::text, c.relkind = 'v' AND c.reloptions IS NOT NULL)
    ) s (setting, holds) WHERE holds`;

export const postgresTablesSql = `SELECT c.oid::text AS identity, nspname AS schema, relname AS name,
    CASE WHEN relkind IN ('v', 'm') THEN pg_get_viewdef(c.oid) END AS query,
    (SELECT coalesce(json_agg(each), '[]') FROM (${columns}) each) AS columns,
    (SELECT coalesce(json_agg(each), '[]') FROM (${rules}) each) AS rules
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p', 'f', 'v', 'm') AND ${isOwn('c.oid', 'e')} ORDER BY c.oid`;

export const postgresObjectsSql = `
  SELECT proname AS name, 'function ' || oid::regprocedure AS title,
      CASE WHEN prokind = 'a' THEN '' ELSE pg_get_functiondef(oid) END AS definition
    FROM pg_proc WHERE ${isOwn('oid')}
  UNION ALL SELECT relname, 'sequence ' || oid::regclass,
      concat_ws(' ', oid, seqincrement, seqmin, seqmax, seqcycle)
    FROM pg_sequence JOIN pg_class ON oid = seqrelid WHERE ${isOwn('oid', 'e,i,a')}
  UNION ALL SELECT typname, 'type ' || t.oid::regtype,
      concat_ws(' ', typtype, format_type(typbasetype, typtypmod), typnotnull, typdefault,
        ARRAY(SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contypid = t.oid ORDER BY 1),
        ARRAY(SELECT attname || ' ' || format_type(atttypid, atttypmod) FROM pg_attribute
          WHERE attrelid = typrelid ORDER BY attnum))
    FROM pg_type t WHERE ${isOwn('t.oid')}
  UNION ALL SELECT extname, 'extension ' || extname, extnamespace::regnamespace::text
    FROM pg_extension WHERE ${isOwn('oid')}`;
