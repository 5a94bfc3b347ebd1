import { createWarehouseOperations, type WarehouseOperations } from './warehouse/operations.ts';
import type { OperationArguments, OperationName, OperationResult } from './warehouse/wire.ts';
import type { OpenWarehouse } from './warehouse-process.ts';

/** The warehouse in analytics' own process, which then keeps DuckDB's memory. */
export class EmbeddedWarehouse implements OpenWarehouse {
  readonly #ended = Promise.withResolvers<void>();
  readonly #operations: WarehouseOperations;

  constructor(onRebuildShare: (share: number) => void) {
    this.#operations = createWarehouseOperations(onRebuildShare);
  }

  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  async call<Name extends OperationName>(
    name: Name,
    ...args: OperationArguments<Name>
  ): Promise<OperationResult<Name>> {
    return Reflect.apply(this.#operations[name], undefined, args);
  }

  async end(): Promise<void> {
    await this.call('close').catch(() => {});
    this.#ended.resolve();
  }
}
