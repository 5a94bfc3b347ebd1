import type { ReactNode } from 'react';
import { createPortal } from 'react-dom';
import { ObservableStore, useStore } from '../foundation/store.ts';

const dock = new ObservableStore<HTMLElement | null>(null);
const setDock = (element: HTMLElement | null): void => dock.set(element);

/** The place below the scrolling page. What stands there stays in view, and covers nothing. */
export const Dock = () => <div className="dock" ref={setDock} />;

export function Docked({ children }: { readonly children: ReactNode }) {
  const element = useStore(dock);
  return element && createPortal(children, element);
}
