import { type RefObject, useLayoutEffect, useRef, useState } from 'react';

/** An element's size, in pixels. */
export interface ElementSize {
  readonly width: number;
  readonly height: number;
}

/** Tracks an element's size, so that drawings can be rendered without scaling their lines and text. */
export function useElementSize<Element extends HTMLElement>(): [RefObject<Element | null>, ElementSize] {
  const element = useRef<Element>(null);
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const { current } = element;
    if (current === null) return;
    const measure = (): void => setSize({ width: current.clientWidth, height: current.clientHeight });
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(current);
    return () => observer.disconnect();
  }, []);
  return [element, size];
}
