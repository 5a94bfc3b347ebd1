export { type ChartPanel, type ChartRow, drawLineChart, type LineChart } from './line-chart.ts';
export {
  drawTimeline,
  type Timeline,
  type TimelineEvents,
  type TimelineSection,
  type TimelineSeries,
} from './timeline.ts';
