import type { BarberMetrics } from '../../contracts/analytics.ts';
import { translatable } from '../../languages/source.ts';
import { useShop } from '../shop/shop.tsx';
import { moneyText, numberText } from '../shop/shop-format.ts';

export function formatDuration(seconds: number): string {
  if (seconds < 120) return `${numberText(seconds, seconds < 10 ? 1 : 0)} s`;
  return seconds < 7_200 ? `${numberText(seconds / 60, 1)} min` : `${numberText(seconds / 3_600, 1)} h`;
}

export const metricLabels: Readonly<Record<keyof BarberMetrics, string>> = {
  revenue: translatable('Revenue'),
  appointments: translatable('Appointments'),
  completed: translatable('Completed'),
  cancelled: translatable('Cancelled'),
  no_shows: translatable('No-shows'),
  customers: translatable('Customers'),
  chats: translatable('New chats'),
  messages_sent: translatable('Messages sent'),
  messages_received: translatable('Messages received'),
  median_response_s: translatable('Median response'),
};

const allMetrics = Object.keys(metricLabels) as (keyof BarberMetrics)[];
const inBooks = ['revenue', 'appointments', 'completed', 'cancelled', 'no_shows'];

/** The warehouse knows neither currencies nor owners, so a managed shop shows its books for those figures. */
export const useMetricNames = (): (keyof BarberMetrics)[] =>
  useShop().mode === 'open' ? allMetrics : allMetrics.filter((name) => !inBooks.includes(name));

export function formatMetric(metrics: BarberMetrics, name: keyof BarberMetrics): string {
  const value = metrics[name];
  if (value === null) return '–';
  if (name === 'revenue') return moneyText(value);
  return name === 'median_response_s' ? formatDuration(value) : numberText(value);
}
