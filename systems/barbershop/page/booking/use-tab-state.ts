import { useEffect, useState } from 'react';

/**
 * State that outlasts a reload of this tab if `resumes` is set. A phone may discard the page while its user
 * reads a mail. Where storage is refused, the state lasts as long as the page.
 */
export function useTabState<Value>(
  key: string,
  initial: Value,
  resumes: boolean,
): [Value, (value: Value) => void] {
  const [value, setValue] = useState<Value>(() => (resumes ? (read(key) ?? initial) : initial));
  useEffect(() => write(key, value), [key, value]);
  return [value, setValue];
}

function read<Value>(key: string): Value | null {
  try {
    return JSON.parse(sessionStorage.getItem(key) ?? 'null');
  } catch {
    return null;
  }
}

function write(key: string, value: unknown): void {
  try {
    sessionStorage.setItem(key, JSON.stringify(value));
  } catch {
    // The value is still in memory.
  }
}
