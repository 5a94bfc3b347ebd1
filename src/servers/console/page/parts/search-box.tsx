import { useEffect, useState } from 'react';
import { limits } from '../limits.ts';
import { navigateToPath, useUrlSearchParams, withQueryParameter } from '../place.ts';

interface SearchBoxProps {
  /** The URL parameter that holds the text. It is not trimmed, because a word may follow a trailing space. */
  readonly parameter: string;
  readonly label: string;
  readonly placeholder: string;
}

/** A search box with debounced input. */
export function SearchBox({ parameter, label, placeholder }: SearchBoxProps) {
  const given = useUrlSearchParams().get(parameter) ?? '';
  const [text, setText] = useState(given);
  useEffect(() => setText(given), [given]);
  useEffect(() => {
    if (text === given) return;
    const timer = setTimeout(
      () => navigateToPath(withQueryParameter(parameter, text), true),
      limits.searchPauseMs,
    );
    return () => clearTimeout(timer);
  }, [parameter, text, given]);
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={placeholder}
      value={text}
      onChange={({ target }) => setText(target.value)}
    />
  );
}
