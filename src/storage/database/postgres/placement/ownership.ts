/**
 * In a schema that others use too, a service owns what its migrations have created. These rules judge what a
 * migration does to everything else.
 */
import { sqlWordsOf, tablesNamedBy, tablesNamedIn, unquotedName } from '../../named-tables.ts';
import {
  type CatalogObject,
  isRecordedIn,
  kindsOnTables,
  objectsMissingFrom,
  parentLabelOf,
  recordedLabelOf,
  tableLabel,
  withoutPartsOf,
} from './catalog-objects.ts';
import type { PlacementOptions, ServicePlace } from './place.ts';
import type { ServiceRecord } from './survey.ts';
import { checkSharing } from './table-sharing.ts';

export interface OwnershipSnapshot {
  readonly objects: readonly CatalogObject[];
  readonly record: ServiceRecord;
  /** The records of the other services in the schema. */
  readonly others: readonly ServiceRecord[];
}

export interface CatalogChange {
  readonly before: OwnershipSnapshot;
  readonly after: readonly CatalogObject[];
  /** The statements between the two, except those that read or write rows. */
  readonly statements: readonly string[];
  /** False outside a transaction, where a refusal would come too late. */
  readonly canUndo: boolean;
  /** False for an object whose change must have come from another session. */
  mayHaveChanged(object: CatalogObject): boolean;
}

/** Whether a statement says that it removes something. Only such a statement can do so on purpose. */
export const announcesRemoval = (sql: string): boolean => /\b(drop|rename|set\s+schema)\b/i.test(sql);

/** All services of a schema share these. */
const isOfPlatform = ({ name, parent }: CatalogObject): boolean => {
  const table = parent?.name ?? name;
  return table.startsWith('holdfast_') || table === 'schema_versions';
};

/**
 * Adds the partitions and sequences of a service's tables to its record. A job may have created them, and a
 * migration may detach them.
 */
export function withDependents(record: ServiceRecord, objects: readonly CatalogObject[]): ServiceRecord {
  const named = objects.filter(({ kind, name, label }) => label === `${kind} ${name}`);
  const byParent = Map.groupBy(named, parentLabelOf);

  // The loop also visits the labels that it adds.
  const labels = new Set(record.objects);
  for (const label of labels) {
    for (const dependent of byParent.get(label) ?? []) labels.add(dependent.label);
  }
  return { ...record, objects: [...labels] };
}

/** A refusal ends without a period, because the text of the statement is appended to it. */
export class OwnershipRules {
  readonly #place: ServicePlace;
  readonly #options: PlacementOptions;
  /** The tables that the migrations create. The service has adopted those that it does not own. */
  readonly #declaredTables: Set<string>;
  /** Set if Prisma or Drizzle has created objects of the service, which the record therefore lacks. */
  continuesOtherTool = false;

  constructor(place: ServicePlace, options: PlacementOptions) {
    const created = tablesNamedBy(options.migrations ?? []).filter(({ action }) => action === 'create');
    this.#place = place;
    this.#options = options;
    this.#declaredTables = new Set(created.map(({ name }) => name));
  }

  /** `IF NOT EXISTS` takes over a table without changing the catalog, so only its text shows that. */
  checkAdoptions(sql: string, { objects, record, others }: OwnershipSnapshot): void {
    const { service, warn } = this.#options;
    const schema = this.#place.name;

    for (const { name, action, isConditional } of tablesNamedIn(sql)) {
      const label = tableLabel(name);
      if (action !== 'create' || !isConditional || record.objects.includes(label)) continue;
      if (!objects.some((object) => object.schema === schema && object.label === label)) continue;

      const owners = others.filter((other) => other.objects.includes(label));
      if (owners.length > 0) checkSharing({ schema, name, owners: namesOf(owners) }, this.#options);
      this.#declaredTables.add(name);
      warn(`${service} adopts the existing table ${schema}.${name}, which it did not create.`);
    }
  }

  /** Throws if the change must be undone. Otherwise returns the labels of what the service now owns. */
  judge(change: CatalogChange): string[] {
    const { before, after, mayHaveChanged } = change;
    const isJudged = (object: CatalogObject): boolean => !isOfPlatform(object) && mayHaveChanged(object);
    const removed = objectsMissingFrom(after, before.objects).filter(isJudged);
    const created = objectsMissingFrom(before.objects, after).filter(isJudged);

    // A service with a schema of its own is confined instead.
    if (!this.#place.isOwn) {
      for (const object of withoutPartsOf(removed)) {
        if (!this.#owns(before.record, object) && !isRebuilt(object, created))
          this.#checkRemoval(object, change);
      }
      for (const object of withoutPartsOf(created)) this.#checkCreation(object, change);
    }

    const labelsOf = (objects: readonly CatalogObject[]): string[] =>
      objects.map((object) => recordedLabelOf(this.#place.name, object));
    // Overloaded functions share a label.
    const remaining = new Set(labelsOf(after));
    const gone = labelsOf(removed).filter((label) => !remaining.has(label));
    const kept = before.record.objects.filter((label) => !gone.includes(label));
    const gained = withoutPartsOf(created)
      .filter((object) => !this.#owns(before.record, object) && !isRebuilt(object, removed))
      .filter((object) => object.schema === this.#place.name || this.#isSurelyCreated(object, change));
    return [...new Set([...kept, ...labelsOf(gained)])];
  }

  /**
   * In another schema, an object must be named by the statements, because a program there may have created it
   * at the same time. It must also not be that program's object renamed, or an overload of its function.
   */
  #isSurelyCreated(object: CatalogObject, { before, statements }: CatalogChange): boolean {
    const isNamed = statements.flatMap(sqlWordsOf).some((word) => isNameOf(word, object));
    const predecessors = before.objects.filter(
      ({ id, kind, schema, label }) =>
        (id === object.id && kind === object.kind) || (schema === object.schema && label === object.label),
    );
    return isNamed && predecessors.every((each) => this.#owns(before.record, each));
  }

  #owns({ objects }: ServiceRecord, object: CatalogObject): boolean {
    return isRecordedIn(objects, this.#place.name, object);
  }

  #checkRemoval(object: CatalogObject, { before, statements, canUndo }: CatalogChange): void {
    const { service, namesSchema, warn } = this.#options;
    const removals = statements.filter(announcesRemoval).map(sqlWordsOf);
    if (removals.some((words) => namesWithSchema(words, object))) return;

    const owners = before.others.filter((other) => this.#owns(other, object));
    const isRecordPartial = before.record.state === 'inherited' || this.continuesOtherTool;
    // A table that was adopted by accident would be dropped as if it were the service's own.
    const isAdoptedTable = object.kind === 'table' && this.#declaredTables.has(object.name);
    const isIntended = !isAdoptedTable && removals.some((words) => requiresExistence(words, object));
    const isDoubtful = owners.length === 0 && (isRecordPartial || isIntended || namesSchema);

    const what = describe(object);
    const isDroppedOnTable = removals.some((words) => dropsOnTable(words, object));
    if (isDoubtful || isDroppedOnTable || !canUndo) {
      warn(`A migration of ${service} drops or renames the ${what}, which is not recorded as its own.`);
      return;
    }

    const problem =
      owners.length > 0 ? `belongs to ${namesOf(owners)}` : `was not created by a migration of ${service}`;
    const urlRemedy = owners.length > 0 ? '' : `, or add schema=${this.#place.name} to DATABASE_URL`;
    throw new Error(
      `The ${what} ${problem}, and this migration would drop or rename it. Choose another name. Or, if ` +
        `that is intended, name it as ${object.schema}.${object.parent?.name ?? object.name} in a ` +
        `statement that drops it${urlRemedy}`,
    );
  }

  /** Connections with the recorded search path would see the history, but not what it has created. */
  #checkCreation(object: CatalogObject, { before: { record }, statements, canUndo }: CatalogChange): void {
    const { service, warn } = this.#options;
    const { name, defaultSchema } = this.#place;
    const isPathChanged = defaultSchema !== name && defaultSchema !== record.default_schema;
    if (!isPathChanged || object.schema !== defaultSchema || object.parent !== null) return;
    if (statements.some((sql) => namesWithSchema(sqlWordsOf(sql), object))) return;

    const text =
      `The tables of ${service} are in the schema ${name}, but a migration creates the ` +
      `${describe(object)}. Apply migrations with a search_path that begins with ${name}`;
    if (canUndo && record.state !== 'inherited') throw new Error(text);
    warn(`${text}.`);
  }
}

const namesOf = (records: readonly ServiceRecord[]): string =>
  records.map(({ service }) => service).join(' and ');

function describe({ schema, kind, name, parent }: CatalogObject): string {
  return parent === null ? `${kind} ${schema}.${name}` : `${kind} ${name} of ${schema}.${parent.name}`;
}

/** A change of a column's type creates its indexes and constraints anew. */
const isRebuilt = (
  { schema, kind, label }: CatalogObject,
  counterparts: readonly CatalogObject[],
): boolean =>
  (kind === 'index' || kind === 'constraint') &&
  counterparts.some((other) => other.schema === schema && other.label === label);

const isNameOf = (word: string | undefined, { name, parent }: CatalogObject): boolean =>
  word !== undefined && [name, parent?.name].includes(unquotedName(word));

/** Whether the statement has `DROP POLICY`, `DROP TRIGGER` or `DROP RULE` for an object of that kind. */
const dropsOnTable = (words: readonly string[], { kind }: CatalogObject): boolean =>
  kindsOnTables.includes(kind) && words.some((word, index) => word === 'drop' && words[index + 1] === kind);

/** Whether the statement has `schema.name` for the object or its parent, or is about the schema itself. */
function namesWithSchema(words: readonly string[], object: CatalogObject): boolean {
  return words.some((word, index) => {
    if (unquotedName(word) !== object.schema) return false;
    return words[index + 1] === '.' ? isNameOf(words[index + 2], object) : words[1] === 'schema';
  });
}

/** Such a statement would fail in a database without the object, so its author knows of the object. */
function requiresExistence(words: readonly string[], object: CatalogObject): boolean {
  const index = words.findIndex((word) => isNameOf(word, object));
  if (index < 0 || (words[0] !== 'drop' && words[0] !== 'alter')) return false;
  return !words.slice(0, index).includes('exists');
}
