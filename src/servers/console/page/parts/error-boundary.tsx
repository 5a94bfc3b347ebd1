import { Component, type ReactNode } from 'react';
import { EmptyState } from './heading.tsx';

interface State {
  readonly error?: unknown;
}

/** An error boundary. Without it, React unmounts the whole page, menu included, when a screen throws. */
export class ErrorBoundary extends Component<{ readonly children: ReactNode }, State> {
  override state: State = {};

  static getDerivedStateFromError(error: unknown): State {
    return { error };
  }

  override render(): ReactNode {
    if (!('error' in this.state)) return this.props.children;
    return (
      <EmptyState title="This screen cannot display the data. Reload the page, or choose another screen.">
        <small>{String(this.state.error)}</small>
      </EmptyState>
    );
  }
}
