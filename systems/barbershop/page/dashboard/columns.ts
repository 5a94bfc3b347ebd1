import type { BarberMetrics } from '../../contracts/analytics.ts';
import { useShop } from '../shop.tsx';
import { moneyText } from '../shop-format.ts';

const number = new Intl.NumberFormat('en', { maximumFractionDigits: 2 });

export const formatAmount = (value: number): string => number.format(value);

export function formatDuration(seconds: number): string {
  if (seconds < 120) return `${Number(seconds.toFixed(seconds < 10 ? 1 : 0))} s`;
  return seconds < 7_200
    ? `${Number((seconds / 60).toFixed(1))} min`
    : `${Number((seconds / 3_600).toFixed(1))} h`;
}

export const metricLabels: Readonly<Record<keyof BarberMetrics, string>> = {
  revenue: 'Revenue',
  appointments: 'Appointments',
  completed: 'Completed',
  cancelled: 'Cancelled',
  no_shows: 'No-shows',
  customers: 'Customers',
  chats: 'New chats',
  messages_sent: 'Messages sent',
  messages_received: 'Messages received',
  median_response_s: 'Median response',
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
  return name === 'median_response_s' ? formatDuration(value) : formatAmount(value);
}
