import { limits } from '../limits.ts';

/** Parses a rating into tenths, as it is stored, or returns the validation error. */
export function ratingTenths(text: string): number | string {
  const rating = /^[+-]?(\d+\.?\d*|\.\d+)$/.test(text.trim()) ? Number(text) : Number.NaN;
  if (!Number.isFinite(rating)) return 'Rating must be a valid number.';
  if (rating < 0 || rating > limits.ratingMax) return `Rating must be between 0 and ${limits.ratingMax}.`;
  return Math.round(rating * 10);
}
