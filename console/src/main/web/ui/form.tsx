import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { toError } from "../api/client";

export interface Binding {
  value: string;
  onChange: (value: string) => void;
}

/** The values of a form, and a function that binds a field to one of them. */
export function useFields<K extends string>(initial: Record<K, string>) {
  const [values, setValues] = useState(initial);
  const bind = (name: K): Binding => ({
    value: values[name],
    onChange: (value) => setValues((before) => ({ ...before, [name]: value })),
  });
  return [values, bind, setValues] as const;
}

/** Runs an action at most once at a time, and keeps its failure. */
export function useAction<A extends unknown[] = []>(action: (...input: A) => Promise<unknown>) {
  const [state, setState] = useState<{ busy?: boolean; error?: Error }>({});
  const start = async (...input: A) => {
    if (state.busy) return;
    setState({ busy: true });
    try {
      await action(...input);
      setState({});
    } catch (thrown) {
      setState({ error: toError(thrown) });
    }
  };
  /** As the handler of a click or a form. */
  const run = (event: Event, ...input: A) => {
    event.preventDefault();
    void start(...input);
  };
  return { ...state, start, run };
}

export const numberOrUndefined = (text: string | undefined) => (text?.trim() ? Number(text) : undefined);

/** Reads lines of `name=value`, and skips comments. */
export function parseSettings(text: string): Record<string, string> {
  const lines = text.split("\n").filter((line) => /^\s*[^\s#!]/.test(line));
  return Object.fromEntries(
    lines.map((line) => {
      const at = line.indexOf("=");
      if (at < 1) throw new Error(`Write each setting as name=value. This line is not: ${line}`);
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()];
    }),
  );
}

interface FieldProps extends Binding {
  label: string;
  hint?: ComponentChildren;
  error?: string;
  required?: boolean;
  disabled?: boolean;
}

interface TextProps extends FieldProps {
  type?: "text" | "password" | "number";
  placeholder?: string;
  autocomplete?: string;
  min?: number;
  max?: number;
  /** More than one makes it a text area for code. */
  rows?: number;
  suggestions?: string[];
}

export function TextField({ label, hint, error, onChange, rows, suggestions, type, ...rest }: TextProps) {
  const id = useId();
  const shared = {
    ...described(id, hint, error),
    autocomplete: "off",
    autocapitalize: "off" as const,
    spellcheck: false,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
    ...rest,
  };
  return (
    <Field id={id} label={label} hint={hint} error={error}>
      {rows ? (
        <textarea rows={rows} {...shared} />
      ) : (
        <input type={type as "text"} list={suggestions && `${id}-list`} {...shared} />
      )}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
    </Field>
  );
}

/** The options are values, or pairs of a value and its name. */
export function SelectField({
  label,
  hint,
  error,
  onChange,
  options,
  ...rest
}: FieldProps & { options: (string | [string, string])[] }) {
  const id = useId();
  return (
    <Field id={id} label={label} hint={hint} error={error}>
      <select {...described(id, hint, error)} onChange={(event) => onChange(event.currentTarget.value)} {...rest}>
        {options.map((option) => {
          const [value, name] = typeof option === "string" ? [option, option] : option;
          return (
            <option key={value} value={value}>
              {name}
            </option>
          );
        })}
      </select>
    </Field>
  );
}

const described = (id: string, hint: ComponentChildren, error?: string) => ({
  id,
  "aria-describedby": hint || error ? `${id}-hint` : undefined,
  "aria-invalid": error ? true : undefined,
});

function Field(props: {
  id: string;
  label: string;
  hint?: ComponentChildren;
  error?: string;
  children: ComponentChildren;
}) {
  return (
    <div class="field">
      <label for={props.id}>{props.label}</label>
      {props.children}
      {(props.hint || props.error) && (
        <p id={`${props.id}-hint`} class="hint">
          {props.error && <span class="field-error">{props.error}</span>}
          {props.hint}
        </p>
      )}
    </div>
  );
}
