import type { CSSProperties } from 'react';
import { t } from '../foundation/language.ts';
import { ratingText } from './shop-format.ts';

/** Shows a rating as stars, with a text for screen readers. */
export function StarRating({ rating }: { readonly rating: string }) {
  const value = Number(rating);
  if (value === 0) return <span className="stars none">{t('Not rated yet')}</span>;
  return (
    <span className="stars">
      <span aria-hidden="true">{ratingText(rating)}</span>
      <span className="row" aria-hidden="true" style={{ '--share': `${value * 20}%` } as CSSProperties}>
        ★★★★★
      </span>
      <span className="aside">{t('{stars, number} of 5 stars', { stars: value })}</span>
    </span>
  );
}
