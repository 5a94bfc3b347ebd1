import { useEffect, useState } from 'react';
import { limits } from '../limits.ts';
import { isSeen } from './seen.ts';

/** Returns a value that changes every few seconds while running, to poll data that is not pushed. */
export function useBeat(isRunning: boolean): number {
  const [beat, setBeat] = useState(0);
  useEffect(() => {
    if (!isRunning) return;
    const timer = setInterval(() => {
      if (isSeen.get()) setBeat((before) => before + 1);
    }, limits.beatMs);
    return () => clearInterval(timer);
  }, [isRunning]);
  return beat;
}
