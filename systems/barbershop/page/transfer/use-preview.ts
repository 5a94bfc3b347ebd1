import { useEffect, useState } from 'react';
import type { ImportReport, ImportRequest } from '../../contracts/transfer.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { transferApi } from './client.ts';

/** Each preview uploads the file, so choices that follow each other quickly share one. */
const pauseMs = 400;

interface Preview {
  /** The latest report stays while the next one loads. */
  readonly report: ImportReport | undefined;
  readonly failure: string;
  readonly isLoading: boolean;
}

export function usePreview(request: ImportRequest): Preview {
  const [report, setReport] = useState<ImportReport>();
  const [settled, setSettled] = useState<{ request: ImportRequest; failure: string }>();

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const timer = setTimeout(async () => {
      try {
        const loaded = await transferApi.previewImport(request, { signal });
        signal.throwIfAborted();
        setReport(loaded);
        setSettled({ request, failure: '' });
      } catch (error) {
        if (!signal.aborted) setSettled({ request, failure: userFacingErrorMessageOf(error) });
      }
    }, pauseMs);

    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [request]);

  const isLoading = settled?.request !== request;
  return { report, isLoading, failure: isLoading ? '' : settled.failure };
}
