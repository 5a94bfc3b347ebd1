import type { Product } from '../../product.ts';

/**
 * Identifies one purchase permanently, across callers and retries. A numeric id is evicted once its issuer
 * reports the purchase as finished; text ids cannot be reported that way.
 */
export type RequestId = number | string;

/** The file that products come from: the sample list in this folder, or one of the shop's own. */
export type ProductSource = 'bundled' | 'own';

/** Products from a file, each with its initial stock as its quantity. Binary records have no source. */
export interface Listing {
  readonly products: readonly Product[];
  readonly source?: ProductSource | undefined;
}

/** A quantity of one product. */
export interface ProductQuantity {
  readonly name: string;
  readonly quantity: number;
}

export type PurchaseRefusal = 'unknown-product' | 'not-enough-stock';

/** The outcome of a request. */
export type ReservationOutcome =
  | { readonly kind: 'taken'; readonly pieces: ProductQuantity }
  | { readonly kind: 'refused'; readonly why: PurchaseRefusal }
  /**
   * The request holds no stock and can never reserve any. `isBack` is true if it had reserved stock, which
   * was returned.
   */
  | { readonly kind: 'released'; readonly isBack: boolean };

/** A change to the ledger, in journal order. The same entries always produce the same ledger. */
export type StockLedgerEntry =
  /** The first entry, which occurs exactly once. */
  | ({ readonly kind: 'opened' } & Listing)
  | {
      readonly kind: 'taken';
      readonly id: RequestId;
      readonly pieces: ProductQuantity;
      readonly settledBelow: number;
    }
  | {
      readonly kind: 'refused';
      readonly id: RequestId;
      readonly why: PurchaseRefusal;
      readonly settledBelow: number;
    }
  /** `pieces` is the stock that the request had reserved. */
  | { readonly kind: 'released'; readonly id: RequestId; readonly pieces: ProductQuantity | undefined }
  /** New products, and known products with new fields. The quantity of a known product is ignored. */
  | ({ readonly kind: 'listed' } & Listing)
  /** Stock that was taken directly, without an order. */
  | { readonly kind: 'withdrawn'; readonly pieces: ProductQuantity }
  | { readonly kind: 'restocked'; readonly pieces: ProductQuantity };
