import { Component, type ReactNode } from 'react';
import { currentRoute } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { LoadFailureNotice } from './notice.tsx';

/** Without it, a component that throws would leave the page blank. */
export class ErrorBoundary extends Component<
  { readonly children: ReactNode },
  { readonly hasFailed: boolean }
> {
  override state = { hasFailed: false };
  #unsubscribe: (() => void) | undefined;

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  /** The browser's Back button leads to a page that may work. */
  override componentDidMount(): void {
    this.#unsubscribe = currentRoute.subscribe(() => this.setState({ hasFailed: false }));
  }

  override componentWillUnmount(): void {
    this.#unsubscribe?.();
  }

  override render(): ReactNode {
    if (!this.state.hasFailed) return this.props.children;
    return (
      <main className="sheet">
        <LoadFailureNotice retry={() => location.reload()}>
          {t('Something went wrong on this page.')}
        </LoadFailureNotice>
      </main>
    );
  }
}
