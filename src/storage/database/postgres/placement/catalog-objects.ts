/**
 * What a statement has done is read from the catalog, by comparing a list from before it with one from after
 * it. Its text shows neither computed names nor the effects of `CASCADE` and of functions.
 */
import type { Query } from './survey.ts';

export interface CatalogObject {
  /** Differs for an object that was dropped and created again. It does not survive a dump. */
  readonly id: string;
  readonly schema: string;
  /** Such as `table`, `type` or `column`. A view counts as a table. */
  readonly kind: string;
  readonly name: string;
  /** The table or type that this object is dropped with. */
  readonly parent: { readonly kind: string; readonly name: string } | null;
  /** Names the object within its schema, such as `table users` or `column id of table users`. */
  readonly label: string;
  /** The relations of which a change to this object locks one. Types and functions have none. */
  readonly relationIds: readonly string[];
}

export const tableLabel = (name: string): string => `table ${name}`;

export const parentLabelOf = ({ parent }: CatalogObject): string | undefined =>
  parent === null ? undefined : `${parent.kind} ${parent.name}`;

/** A statement names these together with their table, so it never drops one by a mere collision of names. */
export const kindsOnTables: readonly string[] = ['policy', 'trigger', 'rule'];

/** How the record of a service in the schema `home` lists an object with this label. */
export const recordedLabelOf = (
  home: string,
  { schema, label }: Pick<CatalogObject, 'schema' | 'label'>,
): string => (schema === home ? label : `${label} in schema ${schema}`);

/** Whether the labels of a record include the object or its parent. */
export function isRecordedIn(labels: readonly string[], home: string, object: CatalogObject): boolean {
  const candidates = [object.label, parentLabelOf(object)].filter((label) => label !== undefined);
  return candidates.some((label) =>
    labels.includes(recordedLabelOf(home, { schema: object.schema, label })),
  );
}

/** Leaves out the objects whose parent is in the list too. */
export function withoutPartsOf(objects: readonly CatalogObject[]): CatalogObject[] {
  const labels = new Set(objects.map(({ schema, label }) => `${schema} ${label}`));
  return objects.filter((object) => !labels.has(`${object.schema} ${parentLabelOf(object)}`));
}

/** The objects that have a name in a schema. An extension stands for its members. */
const namedSql = `SELECT d.classid, d.objid, nspname,
    CASE WHEN type IN ('view', 'materialized view', 'foreign table') THEN 'table' ELSE type END AS kind,
    CASE type WHEN 'type' THEN (SELECT typname::text FROM pg_type WHERE oid = objid)
      ELSE object_names[cardinality(object_names)] END AS name
  FROM pg_depend d JOIN pg_namespace n ON n.oid = refobjid,
    pg_identify_object_as_address(classid, objid, 0)
  WHERE refclassid = 'pg_namespace'::regclass AND deptype = 'n' AND object_names IS NOT NULL
    AND nspname = ANY (current_schemas(false)) AND nspname IS DISTINCT FROM $1
    AND NOT EXISTS (
      SELECT FROM pg_depend e WHERE e.classid = d.classid AND e.objid = d.objid AND e.deptype = 'e')`;

/** The parts of the tables and types in `parents`. PostgreSQL 18 also lists NOT NULL as a constraint. */
const partsSql = `SELECT p.*, attnum::oid AS part_id, part_kind, attname AS part_name
    FROM parents p JOIN pg_attribute ON attrelid = relation AND attnum > 0 AND NOT attisdropped,
      unnest(array_remove(ARRAY['column',
        CASE WHEN attnotnull THEN 'NOT NULL on column' END,
        CASE WHEN atthasdef THEN 'default of column' END,
        CASE WHEN attidentity <> '' THEN 'identity of column' END], NULL)) part_kind
  UNION ALL SELECT p.*, c.oid, 'index', relname
    FROM parents p JOIN pg_index ON indrelid = relation JOIN pg_class c ON c.oid = indexrelid
  UNION ALL SELECT p.*, c.oid, 'constraint', conname
    FROM parents p JOIN pg_constraint c ON conrelid = relation AND contype <> 'n'
  UNION ALL SELECT p.*, t.oid, 'trigger', tgname
    FROM parents p JOIN pg_trigger t ON tgrelid = relation AND NOT tgisinternal
  UNION ALL SELECT p.*, o.oid, 'policy', polname FROM parents p JOIN pg_policy o ON polrelid = relation
  UNION ALL SELECT p.*, r.oid, 'rule', rulename FROM parents p JOIN pg_rewrite r ON ev_class = relation
  UNION ALL SELECT p.*, e.oid, 'value', enumlabel FROM parents p JOIN pg_enum e ON enumtypid = type
  UNION ALL SELECT p.*, c.oid, 'constraint', conname
    FROM parents p JOIN pg_constraint c ON contypid = type AND contype <> 'n'
  UNION ALL SELECT p.*, t.oid, 'clause', clause FROM parents p JOIN pg_type t ON t.oid = type,
    unnest(array_remove(ARRAY[
      CASE WHEN typnotnull THEN 'NOT NULL' END,
      CASE WHEN typdefault IS NOT NULL THEN 'DEFAULT' END], NULL)) clause`;

/** A named object has a parent if it is a partition, or the sequence of a column. */
const objectsSql = `WITH named AS (${namedSql}),
  parents AS (
    SELECT named.*, t.oid AS type, CASE kind WHEN 'table' THEN objid ELSE nullif(typrelid, 0) END AS relation
    FROM named LEFT JOIN pg_type t ON kind = 'type' AND t.oid = objid
    WHERE kind IN ('table', 'type') AND NOT (nspname = $2 AND kind || ' ' || name = ANY ($3))
  )
  SELECT classid || '.' || objid AS id, nspname AS schema, kind, name, kind || ' ' || name AS label,
    (SELECT json_build_object('kind', 'table', 'name', relname)::text
      FROM pg_depend d JOIN pg_class c ON c.oid = refobjid AND refclassid = 'pg_class'::regclass
      WHERE d.classid = named.classid AND d.objid = named.objid AND deptype IN ('a', 'i') LIMIT 1) AS parent,
    array_remove(ARRAY[CASE classid WHEN 'pg_class'::regclass THEN objid END], NULL)::text[] AS "relationIds"
  FROM named
  UNION ALL SELECT objid || '.' || part_id, nspname, part_kind, part_name,
    concat_ws(' ', part_kind, part_name, 'of', kind, name),
    json_build_object('kind', kind, 'name', name)::text,
    array_remove(ARRAY[
      CASE kind WHEN 'table' THEN objid END,
      CASE part_kind WHEN 'index' THEN part_id END], NULL)::text[]
  FROM (${partsSql}) parts`;

export interface CatalogFilter {
  readonly exceptSchema?: string;
  /** The tables and types whose columns, indexes and other parts are not needed. */
  readonly withoutParts?: { readonly schema: string; readonly labels: readonly string[] };
}

/** Lists what the schemas on the search path contain. */
export async function listCatalogObjects(
  query: Query,
  { exceptSchema, withoutParts }: CatalogFilter,
): Promise<CatalogObject[]> {
  const rows = await query<Omit<CatalogObject, 'parent'> & { parent: string | null }>(
    objectsSql,
    exceptSchema ?? null,
    withoutParts?.schema ?? '',
    withoutParts?.labels ?? [],
  );
  return rows.map((row) => ({ ...row, parent: row.parent === null ? null : JSON.parse(row.parent) }));
}

/**
 * The lists also show what other sessions have committed meanwhile. Returns a test of whether the open
 * transaction can have changed an object, which leaves a lock that no read or write of rows takes.
 */
export async function ownChangeTestOf(query: Query): Promise<(object: CatalogObject) => boolean> {
  const locks = await query<{ id: string }>(`SELECT relation::text AS id FROM pg_locks
    WHERE pid = pg_backend_pid() AND locktype = 'relation'
      AND mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock')`);

  const locked = new Set(locks.map(({ id }) => id));
  return ({ relationIds }) => relationIds.length === 0 || relationIds.some((id) => locked.has(id));
}

/** Returns the objects that `others` lacks. A renamed or moved object counts as another one. */
export function objectsMissingFrom(
  others: readonly CatalogObject[],
  objects: readonly CatalogObject[],
): CatalogObject[] {
  const identityOf = ({ id, schema, label }: CatalogObject): string => `${id} ${schema} ${label}`;
  const identities = new Set(others.map(identityOf));
  return objects.filter((object) => !identities.has(identityOf(object)));
}
