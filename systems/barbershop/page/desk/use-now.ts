import { useEffect, useState } from 'react';
import { timestampOf } from './periods.ts';

const tickMs = 30_000;

export function useNow(): string {
  const [, setTicks] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTicks((ticks) => ticks + 1), tickMs);
    return () => clearInterval(timer);
  }, []);
  return timestampOf(Date.now());
}
