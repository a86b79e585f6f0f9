import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { hasStatus } from "../api/client";
import { reloadAll } from "../api/load";
import { setParams } from "../router";
import { Button, Checkbox, IconButton } from "./controls";
import { TextField, useAction } from "./form";
import { focusTitle } from "./Page";
import { Failure } from "./states";
import { toast } from "./toast";

/** A dialog is open while the parameter `dialog` names it; `item` says what it is about. */
export const closeDialog = () => setParams({ dialog: null, item: null });

interface ModalProps {
  label: string;
  class?: string;
  /** Whether a click beside it closes it. A form stays, so that no input is lost. */
  dismissible?: boolean;
  onClose: () => void;
  children: ComponentChildren;
}

/** A native modal dialog, which is open while it is rendered. */
export function Modal({ label, dismissible, onClose, children, ...rest }: ModalProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current;
    element?.showModal();
    element?.querySelector<HTMLElement>(".field :is(input, select, textarea):enabled")?.focus();
    return () => {
      element?.close();
      if (document.activeElement === document.body || element?.contains(document.activeElement)) focusTitle();
    };
  }, []);
  return (
    <dialog
      ref={dialog}
      aria-label={label}
      onCancel={onClose}
      onPointerDown={(event) => dismissible && event.target === dialog.current && onClose()}
      {...rest}
    >
      {children}
    </dialog>
  );
}

export function DialogHead(props: { title: string; onClose: () => void; children?: ComponentChildren }) {
  return (
    <div class="dialog-head">
      <h2>{props.title}</h2>
      {props.children}
      <IconButton icon="close" label="Close" onClick={props.onClose} />
    </div>
  );
}

interface FormProps {
  title: string;
  /** The name of the button. */
  action: string;
  /** For a destructive action, the name that the user has to type. */
  confirm?: string;
  disabled?: boolean;
  wide?: boolean;
  /** Makes the change, and returns a sentence that reports it. `force` is offered once the API has asked for it. */
  onSubmit: (confirm: string, force: boolean) => Promise<string>;
  children?: ComponentChildren;
}

export function FormDialog({ title, action, confirm, disabled, wide, onSubmit, children }: FormProps) {
  const [typed, setTyped] = useState("");
  const [force, setForce] = useState(false);
  const open = useRef(true);
  useLayoutEffect(
    () => () => {
      open.current = false;
    },
    [],
  );
  const submit = useAction(async () => {
    const report = await onSubmit(typed, force);
    // Another dialog may have been opened meanwhile.
    if (open.current) closeDialog();
    reloadAll();
    toast(report);
  });
  const destructive = confirm !== undefined;
  return (
    <Modal label={title} class={wide ? "wide" : ""} onClose={closeDialog}>
      <form onSubmit={submit.run}>
        <DialogHead title={title} onClose={closeDialog} />
        <div class="dialog-body stack">
          {children}
          {destructive && <TextField label={`Type “${confirm}” to confirm`} value={typed} onChange={setTyped} />}
          {(force || hasStatus(submit.error, 428)) && (
            <Checkbox label="Force: do it anyway" checked={force} onChange={setForce} />
          )}
        </div>
        <div class="dialog-foot">
          {submit.error && <Failure error={submit.error} />}
          <Button onClick={closeDialog}>Cancel</Button>
          <Button
            type="submit"
            kind={destructive ? "danger" : "primary"}
            busy={submit.busy}
            disabled={disabled || (destructive && typed !== confirm)}
          >
            {action}
          </Button>
        </div>
      </form>
    </Modal>
  );
}
