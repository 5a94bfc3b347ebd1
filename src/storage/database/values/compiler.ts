import { isDate } from 'node:util/types';
import {
  AliasNode,
  type BinaryOperationNode,
  ColumnNode,
  type ColumnUpdateNode,
  DefaultInsertValueNode,
  type DefaultQueryCompiler,
  InsertQueryNode,
  MergeQueryNode,
  type OffsetNode,
  type OperationNode,
  OperatorNode,
  PostgresQueryCompiler,
  PrimitiveValueListNode,
  type QueryCompiler,
  RawNode,
  ReferenceNode,
  SelectQueryNode,
  SqliteQueryCompiler,
  TableNode,
  UpdateQueryNode,
  ValueListNode,
  ValueNode,
  type ValuesNode,
} from 'kysely';
import { temporalTypeOf } from '../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../engine.ts';
import type { WarnOnce } from '../warnings.ts';
import type { ColumnMetadataCache, DatabaseColumnMetadata } from './catalog.ts';
import { serializeJsonColumn } from './parameters.ts';
import { withoutTemporal } from './temporal.ts';
import { columnTypePlaceholders } from './types.ts';

/** Extends Kysely's compiler where the same query would mean different things on the two databases. */
function portable(Base: new () => DefaultQueryCompiler, system: DatabaseEngine['system']) {
  return class extends Base {
    readonly #catalog: ColumnMetadataCache;
    readonly #warn: WarnOnce;

    constructor(catalog: ColumnMetadataCache, warn: WarnOnce) {
      super();
      this.#catalog = catalog;
      this.#warn = warn;
    }

    protected override visitBinaryOperation(node: BinaryOperationNode): void {
      const { operator, rightOperand: list } = node;
      const isEmpty =
        (PrimitiveValueListNode.is(list) || ValueListNode.is(list)) && list.values.length === 0;
      const name = isEmpty && OperatorNode.is(operator) ? operator.operator : undefined;
      if (name === 'in' || name === 'not in') this.append(name === 'in' ? 'false' : 'true');
      else super.visitBinaryOperation(node);
    }

    protected override visitOffset(node: OffsetNode): void {
      const hasLimit = this.nodeStack.findLast(SelectQueryNode.is)?.limit !== undefined;
      if (system === 'sqlite' && !hasLimit) this.append('limit -1 ');
      super.visitOffset(node);
    }

    protected override visitValues(node: ValuesNode): void {
      const insert = this.nodeStack.findLast(InsertQueryNode.is);
      const table = targetOf(this.nodeStack);
      const columns = insert?.columns?.map(({ column }) => this.#catalog.column(table, column.name));
      if (columns?.some(Boolean) !== true) return void super.visitValues(node);
      const values = node.values.map((row) => {
        const cells = PrimitiveValueListNode.is(row) ? row.values.map(ValueNode.create) : row.values;
        return ValueListNode.create(cells.map((cell, index) => this.#assigned(cell, columns[index])));
      });
      super.visitValues({ ...node, values });
    }

    protected override visitColumnUpdate(node: ColumnUpdateNode): void {
      const target = ReferenceNode.is(node.column) ? node.column.column : node.column;
      const name = ColumnNode.is(target) ? target.column.name : '';
      const column = this.#catalog.column(targetOf(this.nodeStack), name);
      super.visitColumnUpdate({ ...node, value: this.#assigned(node.value, column) });
    }

    #assigned(node: OperationNode, column: DatabaseColumnMetadata | undefined): OperationNode {
      if (column === undefined) return node;
      // For a column that only some rows of an INSERT have, Kysely sends NULL to SQLite, not the default.
      if (DefaultInsertValueNode.is(node) && column.fallback) return RawNode.createWithSql(column.fallback);
      if (!ValueNode.is(node) || node.value === null) return node;
      const { value } = node;
      const name = `${column.table}.${column.name}`;
      if (column.type === columnTypePlaceholders.json[system])
        return ValueNode.create(serializeJsonColumn(value, name));
      // `pg` would send an array as an SQL array, whose empty form `{}` is also an empty JSON object.
      const isJsonOnlyHere = Array.isArray(value) || temporalTypeOf(value) !== undefined;
      if (isJsonOnlyHere && /^jsonb?$/.test(column.type)) return ValueNode.create(JSON.stringify(value));
      if (system !== 'sqlite') return node;

      const difference = differenceOf(
        withoutTemporal(value, () => name),
        column,
        this.#catalog,
      );
      if (difference !== undefined) this.#warn(`${name} ${difference}`);
      return node;
    }
  };
}

function differenceOf(
  value: unknown,
  { type, isGenerated }: DatabaseColumnMetadata,
  { bindsFloats }: ColumnMetadataCache,
): string | undefined {
  if (isGenerated) return 'is an {id}, for which PostgreSQL refuses a value: leave it out.';
  const isBoundAsFloat = bindsFloats || !Number.isSafeInteger(value);
  // Check here, because SQLite converts a float to text for a TEXT column before the column-check triggers
  // see it.
  if (typeof value === 'number' && isBoundAsFloat && /^text|char/.test(type)) {
    return 'is given a number, which PostgreSQL formats differently: pass a string.';
  }
  if (
    typeof value === 'string' &&
    /^(big|small)?int|boolean/.test(type) &&
    /^\s*[-+]?\d*(\.|\de)/i.test(value)
  ) {
    return 'is given a decimal as text, which PostgreSQL refuses.';
  }
  if (typeof value !== 'object' && typeof value !== 'boolean') return undefined;
  let kind: keyof typeof columnTypePlaceholders = typeof value === 'boolean' ? 'boolean' : 'json';
  if (isDate(value)) kind = 'timestamp';
  if (ArrayBuffer.isView(value)) kind = 'bytes';
  if (type === columnTypePlaceholders[kind].sqlite) return undefined;
  return `is given a value that PostgreSQL stores differently or refuses: declare the column as {${kind}}.`;
}

/** Returns the name of the table that the innermost write changes. */
function targetOf(stack: readonly OperationNode[]): string {
  for (const node of stack.toReversed()) {
    let target: OperationNode | undefined;
    if (InsertQueryNode.is(node) || MergeQueryNode.is(node)) target = node.into;
    if (UpdateQueryNode.is(node)) target = node.table;
    if (target !== undefined && AliasNode.is(target)) target = target.node;
    if (target === undefined || !TableNode.is(target)) continue;
    const { schema, identifier } = target.table;
    return schema === undefined ? identifier.name : `${schema.name}.${identifier.name}`;
  }
  return '';
}

export const queryCompilers: Readonly<
  Record<DatabaseEngine['system'], new (catalog: ColumnMetadataCache, warn: WarnOnce) => QueryCompiler>
> = {
  sqlite: portable(SqliteQueryCompiler, 'sqlite'),
  postgresql: portable(PostgresQueryCompiler, 'postgresql'),
};
