import { type Instance, render, Text, useApp, useIsScreenReaderEnabled } from 'ink';
import { useRef } from 'react';
import type { ScreenFrame } from '../draw-frame.ts';
import { TerminalStyleContext } from './components/row.tsx';
import { ScreenLayout } from './components/screen-layout.tsx';
import { detectTerminalStyle, type TerminalStyle } from './terminal-style.ts';

/** The parts of Ink that exist only inside a component. */
interface InkParts {
  isSpoken: boolean;
  suspend(work: () => Promise<void>): Promise<void>;
}

/** Draws frames with Ink, on the terminal's alternate screen. */
export class InkDisplay {
  /** Settles when Ink has ended. It rejects with the error of a frame that could not be drawn. */
  readonly ended: Promise<unknown>;
  readonly #parts: InkParts = { isSpoken: false, suspend: (work) => work() };
  readonly #instance: Instance;
  #terminalStyle = detectTerminalStyle(process.env, process.stdout.getColorDepth());
  #hasEnded = false;

  constructor() {
    this.#instance = render(
      <App frame={undefined} terminalStyle={this.#terminalStyle} parts={this.#parts} />,
      {
        alternateScreen: true,
        incrementalRendering: true,
        // `FramePacer` limits the frames. The frame for a key must not wait.
        maxFps: 1_000,
        patchConsole: false,
        exitOnCtrlC: false,
        interactive: true,
      },
    );
    this.ended = this.#instance.waitUntilExit().finally(() => {
      this.#hasEnded = true;
    });
  }

  /** Whether frames are written as sentences for a screen reader. */
  get isSpoken(): boolean {
    return this.#parts.isSpoken;
  }

  /** Sets the brightness of the background for the next frames. */
  setBackground(background: number): void {
    if (background !== this.#terminalStyle.background) {
      this.#terminalStyle = { ...this.#terminalStyle, background };
    }
  }

  /**
   * Draws a frame, or an empty screen. Resolves when it is written, which a change of React's state
   * would not report.
   */
  async show(frame: ScreenFrame | undefined): Promise<void> {
    if (this.#hasEnded) {
      return;
    }
    this.#instance.rerender(
      <App frame={frame} terminalStyle={this.#terminalStyle} parts={this.#parts} />,
    );
    await this.#instance.waitUntilRenderFlush();
  }

  /** Leaves the alternate screen while `work` runs, and then draws everything again. */
  suspend(work: () => Promise<void>): Promise<void> {
    return this.#parts.suspend(work);
  }

  close(): void {
    this.#instance.unmount();
  }
}

interface AppProps {
  readonly frame: ScreenFrame | undefined;
  readonly terminalStyle: TerminalStyle;
  readonly parts: InkParts;
}

function App({ frame, terminalStyle, parts }: AppProps) {
  parts.suspend = useApp().suspendTerminal;
  parts.isSpoken = useIsScreenReaderEnabled();
  const spoken = useRef({ moment: '', text: '' });
  if (frame === undefined) {
    return null;
  }
  if (parts.isSpoken) {
    if (spoken.current.moment !== frame.moment) {
      spoken.current = { moment: frame.moment, text: frame.spoken() };
    }
    return <Text>{spoken.current.text}</Text>;
  }
  return (
    <TerminalStyleContext value={terminalStyle}>
      <ScreenLayout {...frame.picture} />
    </TerminalStyleContext>
  );
}
