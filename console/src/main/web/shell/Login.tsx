import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { call, setToken } from "../api/client";
import { reloadAll } from "../api/load";
import { Button, Segmented } from "../ui/controls";
import { TextField, useAction, useFields } from "../ui/form";
import { Failure, Notice } from "../ui/states";

export function Login({ expired }: { expired: boolean }) {
  const [method, setMethod] = useState("password");
  const [values, bind] = useFields({ name: "", password: "" });
  const form = useRef<HTMLFormElement>(null);
  const login = useAction(async () => {
    const name = method === "password" ? values.name : "";
    setToken((await call("POST /session", { name, password: values.password })).token);
    reloadAll();
  });
  useEffect(() => form.current?.querySelector<HTMLElement>(".field input")?.focus(), []);
  return (
    <LoginFrame title="Log in to Barnabas">
      <form class="stack" ref={form} onSubmit={login.run}>
        {expired && <Notice>Your session has ended. Log in again to continue.</Notice>}
        <Segmented
          label="Log in with"
          value={method}
          onChange={setMethod}
          options={{ password: "Password", token: "OAuth token" }}
        />
        {method === "password" ? (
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
        ) : (
          <TextField label="Access token" type="password" required {...bind("password")} />
        )}
        {login.error && <Failure error={login.error} />}
        <Button kind="primary" type="submit" busy={login.busy}>
          Log in
        </Button>
        <p class="hint">Use the same credentials as your Kafka clients.</p>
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
