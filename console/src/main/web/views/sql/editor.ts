// The SQL editor. It is most of the bundle, so it is loaded only when its view is opened.
import { autocompletion, type Completion, type CompletionContext, closeBrackets } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { HighlightStyle, StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { EditorView, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { quoted, type Source } from "./statements";

const KEYWORDS = new Set(
  `ADVANCE ALL ALTER AND ARRAY AS ASC BEGINNING BETWEEN BIGINT BOOLEAN BY BYTES CASE CAST CHANGES CREATE DATE DECIMAL
  DELETE DESC DESCRIBE DISTINCT DOUBLE DROP ELSE EMIT END EXISTS EXPLAIN EXTENDED FALSE FINAL FROM FULL FUNCTION
  FUNCTIONS GRACE GROUP HAVING HOPPING IF IN INNER INSERT INT INTEGER INTO IS JOIN KEY LEFT LIKE LIMIT MAP NOT NULL ON OR
  ORDER OUTER PARTITION PAUSE PERIOD PRIMARY PRINT PROPERTIES QUERIES REPLACE RESUME RIGHT SELECT SESSION SET SHOW SIZE
  STREAM STREAMS STRING STRUCT TABLE TABLES TERMINATE THEN TIME TIMESTAMP TOPIC TOPICS TRUE TUMBLING VALUES VARCHAR WHEN
  WHERE WINDOW WITH WITHIN`.split(/\s+/),
);

export interface Catalogue {
  sources: Source[];
  functions: string[];
  topics: string[];
}

export interface Editor {
  /** The selection, or else all of the text. */
  chosenText(): string;
  replace(text: string): void;
  destroy(): void;
}

interface Options {
  text: string;
  catalogue: () => Catalogue | undefined;
  onChange: (text: string) => void;
  onRun: () => void;
}

const language = StreamLanguage.define({
  languageData: { commentTokens: { line: "--" } },
  token(stream) {
    if (stream.match(/^--.*/)) return "comment";
    if (stream.match(/^'[^']*'?/)) return "string";
    if (stream.match(/^(`[^`]*`?|"[^"]*"?)/)) return null;
    if (stream.match(/^\d[\d.]*/)) return "number";
    if (stream.match(/^\w+/)) return KEYWORDS.has(stream.current().toUpperCase()) ? "keyword" : null;
    stream.next();
    return null;
  },
});

const colours = HighlightStyle.define([
  { tag: tags.keyword, class: "token-keyword" },
  { tag: tags.string, class: "token-string" },
  { tag: tags.number, class: "token-literal" },
  { tag: tags.comment, class: "faint" },
]);

export function createEditor(parent: HTMLElement, options: Options): Editor {
  const run = () => {
    options.onRun();
    return true;
  };
  const view = new EditorView({
    parent,
    doc: options.text,
    extensions: [
      keymap.of([{ key: "Mod-Enter", run }, ...defaultKeymap, ...historyKeymap]),
      history(),
      lineNumbers(),
      closeBrackets(),
      language,
      syntaxHighlighting(colours),
      placeholder("SELECT * FROM a_topic LIMIT 10;"),
      autocompletion({ icons: false, override: [(context) => complete(context, options.catalogue())] }),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": "SQL", tabindex: "0" }),
      EditorView.updateListener.of((update) => update.docChanged && options.onChange(update.state.doc.toString())),
    ],
  });
  return {
    chosenText: () =>
      view.state.sliceDoc(view.state.selection.main.from, view.state.selection.main.to) || view.state.doc.toString(),
    replace(text) {
      view.dispatch({
        changes: { from: 0, to: view.state.doc.length, insert: text },
        selection: { anchor: text.length },
      });
      view.focus();
    },
    destroy: () => view.destroy(),
  };
}

/** Offers sources after FROM, and elsewhere the columns of the sources that the text names. */
function complete(context: CompletionContext, catalogue: Catalogue | undefined) {
  const word = context.matchBefore(/\w*/);
  const inText = context.matchBefore(/^[^']*('[^']*'[^']*)*('[^']*|--.*)/);
  if (!word || inText || (!word.text && !context.explicit)) return null;
  const { sources = [], functions = [], topics = [] } = catalogue ?? {};
  const text = context.state.doc.toString().toUpperCase();
  const wantsSource = /\b(from|join|into|describe)\s+$/i.test(context.state.sliceDoc(0, word.from));
  const declared = new Set(sources.map((source) => source.topic));
  const options: Completion[] = wantsSource
    ? [
        ...sources.map(({ name, type }) => ({ label: quoted(name), detail: type.toLowerCase(), boost: 1 })),
        ...topics
          .filter((name) => !declared.has(name))
          .map((name) => ({
            label: name,
            apply: /^[a-z_][a-z\d_]*$/.test(name) ? name : `\`${name}\``,
            detail: "topic",
          })),
      ]
    : [
        ...sources
          .filter((source) => text.includes(source.name.toUpperCase()))
          .flatMap((source) => source.fields)
          .map((field) => ({ label: quoted(field.name), detail: field.schema.sqlType.toLowerCase(), boost: 2 })),
        ...[...KEYWORDS].map((label) => ({ label, boost: 1 })),
        ...functions.map((label) => ({ label, detail: "function" })),
      ];
  return { from: word.from, options, validFor: /^\w*$/ };
}
