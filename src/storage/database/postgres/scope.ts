import pg from 'pg';
import { hash32 } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { SemaphorePermitHolder } from '../semaphore.ts';
import { quoteIdentifier } from '../sql-text.ts';

export interface ServiceSessionSettingsOptions {
  /** The service's own schema, and the `search_path` that a session begins with. */
  readonly schema?: { readonly name: string; readonly defaultPath: string } | undefined;
  /** The schema that the URL names. It is the whole `search_path`, unless the service has its own schema. */
  readonly urlSchema?: string | undefined;
  /** The service's `statement_timeout`, if it differs from that of the connections. */
  readonly statementTimeoutMs?: number | undefined;
  readonly permitsMax?: number | undefined;
  /** Whether the session has the settings already. */
  readonly isSetInSession?: boolean | undefined;
}

/**
 * The settings that distinguish one service's statements from those of others on the same connections. They
 * are applied again in each transaction, so they also work behind a pooler that switches sessions between
 * transactions.
 */
export class ServiceSessionSettings implements SemaphorePermitHolder {
  readonly permitsMax: number;
  readonly statementTimeoutMs: number | undefined;
  readonly settings: ReadonlyMap<string, string>;
  /** The commands that follow BEGIN. They take no snapshot. */
  readonly inTransaction: readonly string[];
  /** The commands that precede a statement outside a transaction, in its round trip. */
  readonly inStatement: readonly string[];
  readonly inSessionSql: string;
  readonly restoreSessionSql: string;
  /** Added to the keys of advisory locks, so that services with their own schemas do not block each other. */
  readonly lockOffset: bigint;
  /**
   * SQL that makes later statements create their objects in the shared default schema instead of the
   * service's own schema.
   */
  readonly leaveSchemaSql: string | undefined;
  readonly #options: ServiceSessionSettingsOptions;

  constructor(options: ServiceSessionSettingsOptions = {}) {
    const { schema, urlSchema, statementTimeoutMs, isSetInSession } = options;
    const settings = new Map<string, string>();
    if (urlSchema !== undefined) settings.set('search_path', quoteIdentifier(urlSchema));
    // The default `search_path` follows the service's schema, so that extensions and the tables of other
    // programs are still found.
    if (schema !== undefined)
      settings.set('search_path', `${quoteIdentifier(schema.name)}, ${schema.defaultPath}`);
    if (statementTimeoutMs !== undefined) settings.set('statement_timeout', String(statementTimeoutMs));

    const unset = isSetInSession ? [] : [...settings];
    this.#options = options;
    this.permitsMax = options.permitsMax ?? Number.POSITIVE_INFINITY;
    this.statementTimeoutMs = statementTimeoutMs;
    this.settings = settings;
    this.inTransaction = unset.map(([name, value]) => `SET LOCAL ${name} = ${value}`);
    this.inStatement = unset.map(
      ([name, value]) => `SELECT set_config('${name}', ${pg.escapeLiteral(value)}, true)`,
    );
    this.inSessionSql = [...settings].map(([name, value]) => `SET ${name} = ${value}`).join('; ');
    this.restoreSessionSql = [
      ...(settings.has('search_path') ? ['RESET search_path'] : []),
      ...(statementTimeoutMs === undefined ? [] : [`SET statement_timeout = ${limits.statementTimeoutMs}`]),
    ].join('; ');
    this.lockOffset = schema === undefined ? 0n : BigInt((hash32(schema.name) >>> 2) + 1) << 32n;
    this.leaveSchemaSql = schema && `SET LOCAL search_path = ${schema.defaultPath}`;
  }

  /** The same settings without the statement timeout, for a migration, which has a timeout of its own. */
  get withoutTimeout(): ServiceSessionSettings {
    const { schema, urlSchema } = this.#options;
    return new ServiceSessionSettings({ schema, urlSchema });
  }

  /** The same settings with no other schema on the search path. */
  get confined(): ServiceSessionSettings {
    const { schema } = this.#options;
    return new ServiceSessionSettings({
      ...this.#options,
      schema: schema && { ...schema, defaultPath: 'pg_catalog' },
    });
  }

  get setInSession(): ServiceSessionSettings {
    return new ServiceSessionSettings({ ...this.#options, isSetInSession: true });
  }
}

/**
 * The session settings of a service that shares neither its connections nor their default schema with another
 * service.
 */
export const defaultSessionSettings: ServiceSessionSettings = new ServiceSessionSettings();
