// The browser's part of a login with OpenID Connect. The provider's tokens stay in the broker.
import { navigate } from "../router";
import { recall, remember, Store } from "../store";
import { call, setToken, toError } from "./client";

const PENDING = "barnabas.signOn";
const page = new URL(".", location.href).href;

export const signOnFailure = new Store<Error | undefined>(undefined);

/** Makes the provider ask again at the next login, although its own session lasts. */
export const requireReauthentication = () => remember("reauthenticate", "true");

export async function startSignOn() {
  const reauthenticate = recall("reauthenticate") !== null;
  const { url, verifier } = await call("POST /session/oidc/start", { page, reauthenticate });
  sessionStorage.setItem(PENDING, JSON.stringify({ verifier, place: location.hash }));
  location.assign(url);
}

/** Does nothing unless the provider has just sent the browser back. */
export async function finishSignOn() {
  const query = location.search.slice(1);
  if (!new URLSearchParams(query).has("state")) return;
  history.replaceState(null, "", page);
  try {
    const pending = sessionStorage.getItem(PENDING);
    if (!pending) throw new Error("The login did not begin in this tab. Try again.");
    sessionStorage.removeItem(PENDING);
    const { verifier, place } = JSON.parse(pending) as { verifier: string; place: string };
    if (place) navigate(place);
    setToken((await call("POST /session/oidc/finish", { page, query, verifier })).token);
    remember("reauthenticate", null);
  } catch (thrown) {
    // Otherwise the provider's session would return the refused user again.
    requireReauthentication();
    signOnFailure.set(toError(thrown));
  }
}
