import { type ReactNode, useEffect, useRef, useState } from 'react';
import { t } from '../language.ts';

/** Wraps the free times. While they are below the screen, a button at its bottom edge leads to them. */
export function WithShortcut({ children }: { readonly children: ReactNode }) {
  const target = useRef<HTMLDivElement>(null);
  const [isBelow, setBelow] = useState(false);
  useEffect(() => {
    // The times come after a heading and the days, so the section's top alone does not show them.
    const observer = new IntersectionObserver(
      (entries) => setBelow(entries.at(-1)?.isIntersecting === false),
      { rootMargin: '0px 0px -200px' },
    );
    if (target.current !== null) observer.observe(target.current);
    return () => observer.disconnect();
  }, []);

  return (
    <>
      <div ref={target} className="times">
        {children}
      </div>
      {isBelow && (
        <button type="button" className="main next-step" onClick={() => target.current?.scrollIntoView()}>
          {t('Choose a time')}
        </button>
      )}
    </>
  );
}
