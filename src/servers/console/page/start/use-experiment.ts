import { useEffect, useState } from 'react';
import type { ActionView, ExperimentFrame } from '../../showcase/wire.ts';
import { fetchConsoleApi } from '../live/request.ts';
import { type Press, pendingIdOf } from './press.ts';

export interface LiveExperiment {
  readonly frame: ExperimentFrame | undefined;
  readonly isConnected: boolean;
  /** The action that was clicked, until a frame shows that run. */
  readonly pendingId: string | undefined;
  readonly problem: string | undefined;
  run(action: ActionView): Promise<void>;
}

const disconnectedText =
  'The experiment is not connected, so its faults have ended. Is npm start still running? ' +
  'See: npx holdfast logs console';

const describeFull = (questions: readonly string[]): string =>
  `Only ${questions.length} experiments can be open at once. Close one of these tabs, and this one starts: ` +
  questions.map((question) => `“${question}”`).join(', ');

/** A press that no frame shows after this long has not left the browser. */
const unsentAfterMs = 8_000;

const unsentText =
  'Your press has not reached the console yet. A browser has only six connections for all its tabs, ' +
  'so close a tab of the console or of another experiment.';

/** Follows an experiment. It ends with its event stream, so leaving the page heals its faults. */
export function useExperiment(streamPath: string): LiveExperiment {
  const [frame, setFrame] = useState<ExperimentFrame>();
  const [isConnected, setConnected] = useState(true);
  const [fullText, setFullText] = useState<string>();
  const [unsent, setUnsent] = useState<Press>();
  const [press, setPress] = useState<Press>();
  const [refusal, setRefusal] = useState<string>();

  useEffect(() => {
    const stream = new EventSource(streamPath);
    stream.addEventListener('frame', ({ data }) => {
      setFrame(JSON.parse(data));
      setFullText(undefined);
    });
    stream.addEventListener('full', ({ data }) => setFullText(describeFull(JSON.parse(data))));
    stream.addEventListener('open', () => setConnected(true));
    stream.addEventListener('error', () => setConnected(false));

    // A browser may keep a page that was left, with its connections, for the Back button.
    const leave = (): void => {
      stream.close();
      addEventListener('pageshow', () => location.reload());
    };
    addEventListener('pagehide', leave);

    return () => {
      removeEventListener('pagehide', leave);
      stream.close();
    };
  }, [streamPath]);

  async function run(action: ActionView): Promise<void> {
    const pressed = { sessionId: frame?.sessionId, action };
    setRefusal(undefined);
    setPress(pressed);
    setTimeout(() => setUnsent(pressed), unsentAfterMs);

    await fetchConsoleApi(`/api/experiments/${pressed.sessionId}/${action.id}`, {}).catch(
      (error: Error) => {
        setRefusal(error.message);
        // Another action may have been pressed meanwhile.
        setPress((latest) => (latest === pressed ? undefined : latest));
      },
    );
  }

  const pendingId = pendingIdOf(press, frame);
  const problemOfPress = pendingId !== undefined && unsent === press ? unsentText : refusal;
  const problem = fullText ?? (isConnected ? problemOfPress : disconnectedText);
  return { frame, isConnected, pendingId, problem, run };
}
