import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { call, setToken } from "../api/client";
import { reloadAll } from "../api/load";
import { signOnFailure, startSignOn } from "../api/signOn";
import { Button, Segmented } from "../ui/controls";
import { TextField, useAction, useFields } from "../ui/form";
import { Failure, Notice } from "../ui/states";

export function Login({ expired, signOn }: { expired: boolean; signOn?: boolean }) {
  const [method, setMethod] = useState(signOn ? "sso" : "password");
  const returned = signOnFailure.use();
  const [values, bind] = useFields({ name: "", password: "" });
  const form = useRef<HTMLFormElement>(null);
  const login = useAction(async () => {
    signOnFailure.set(undefined);
    if (method === "sso") return startSignOn();
    const name = method === "password" ? values.name : "";
    setToken((await call("POST /session", { name, password: values.password })).token);
    reloadAll();
  });
  const error = login.error ?? returned;
  useEffect(() => form.current?.querySelector<HTMLElement>(".field input")?.focus(), []);
  return (
    <LoginFrame title="Log in to Barnabas">
      <form class="stack" ref={form} onSubmit={login.run}>
        {expired && <Notice>Your session has ended. Log in again to continue.</Notice>}
        <Segmented
          label="Log in with"
          value={method}
          onChange={setMethod}
          options={{ ...(signOn ? { sso: "Sign-on" } : {}), password: "Password", token: "OAuth token" }}
        />
        {method === "password" && (
          <>
            <TextField label="User name" autocomplete="username" required {...bind("name")} />
            <TextField
              label="Password"
              type="password"
              autocomplete="current-password"
              required
              {...bind("password")}
            />
          </>
        )}
        {method === "token" && <TextField label="Access token" type="password" required {...bind("password")} />}
        {error && <Failure error={error} />}
        <Button kind="primary" type="submit" busy={login.busy}>
          Log in
        </Button>
        <p class="hint">
          {method === "sso"
            ? "You continue at your identity provider."
            : "Use the same credentials as your Kafka clients."}
        </p>
      </form>
    </LoginFrame>
  );
}

export function LoginFrame({ title, children }: { title: string; children: ComponentChildren }) {
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <main class="login">
      <img src="mark.svg" alt="" width="40" height="40" />
      <h1>{title}</h1>
      <div class="card">{children}</div>
    </main>
  );
}
