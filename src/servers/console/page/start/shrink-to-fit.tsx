import { type CSSProperties, type ReactNode, useRef } from 'react';
import { useHeight } from './use-height.ts';

/** Scales its contents down if the layout gives it less height than they need, so that nothing is cut off. */
export function ShrinkToFit({ children }: { readonly children: ReactNode }): ReactNode {
  const frame = useRef<HTMLDivElement>(null);
  const contents = useRef<HTMLDivElement>(null);
  const available = useHeight(frame);
  const needed = useHeight(contents);
  const style: CSSProperties = needed > available ? { scale: available / needed } : {};

  return (
    <div className="fitted" ref={frame}>
      <div ref={contents} style={style}>
        {children}
      </div>
    </div>
  );
}
