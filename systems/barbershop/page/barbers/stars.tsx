import type { CSSProperties } from 'react';

/** Shows a rating as stars, with a text for screen readers. */
export function StarRating({ rating }: { readonly rating: string }) {
  const value = Number(rating);
  if (value === 0) return <span className="stars none">Not rated yet</span>;
  return (
    <span className="stars">
      <span aria-hidden="true">{value.toFixed(1)}</span>
      <span className="row" aria-hidden="true" style={{ '--share': `${value * 20}%` } as CSSProperties}>
        ★★★★★
      </span>
      <span className="aside">{value} of 5 stars</span>
    </span>
  );
}
