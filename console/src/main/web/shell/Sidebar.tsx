import { useEffect, useState } from "preact/hooks";
import { call, setToken } from "../api/client";
import { useUser } from "../api/session";
import { requireReauthentication } from "../api/signOn";
import { link, usePlace } from "../router";
import { Badge } from "../ui/content";
import { IconButton, Segmented } from "../ui/controls";
import { Icon } from "../ui/Icon";
import { focusTitle } from "../ui/Page";
import { jumpOpen } from "./JumpTo";
import { SECTIONS } from "./sections";
import { chooseTheme, themeChoice } from "./theme";

export const MODIFIER_KEY = /Mac|iPhone|iPad/.test(navigator.userAgent) ? "⌘" : "Ctrl";

/** The navigation. In a narrow window it is a bar with a menu. */
export function Sidebar({ current }: { current: string }) {
  const user = useUser();
  const [open, setOpen] = useState(false);
  useEffect(() => setOpen(false), [usePlace()]);
  return (
    <header class="sidebar" data-open={open}>
      <button type="button" class="skip button" onClick={focusTitle}>
        Skip to content
      </button>
      <div class="brand">
        <a href="#/">
          <img src="mark.svg" alt="" width="22" height="22" />
          Barnabas
        </a>
        {user.readOnly && <Badge>Read-only</Badge>}
        <IconButton
          class="menu-button"
          icon={open ? "close" : "menu"}
          label="Menu"
          aria-expanded={open}
          onClick={() => setOpen(!open)}
        />
      </div>
      <button type="button" class="jump-button" onClick={() => jumpOpen.set(true)}>
        <Icon name="search" />
        Jump to
        <kbd>{MODIFIER_KEY} K</kbd>
      </button>
      <nav aria-label="Main">
        {SECTIONS.map((group) => (
          <div key={group.title}>
            {group.title && <p>{group.title}</p>}
            {group.sections.map(({ path, title, icon }) => (
              <a key={path} href={link([path])} aria-current={path === current ? "page" : undefined}>
                <Icon name={icon} />
                {title}
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div class="sidebar-end">
        {user.loginRequired && (
          <div class="account">
            <Icon name="user" />
            <span class="truncate">{user.principal.replace(/^User:/, "")}</span>
            <IconButton icon="logout" label="Log out" onClick={logOut} />
          </div>
        )}
        <div class="account">
          <span class="truncate hint" title={`Release ${user.release}, cluster ${user.clusterId}`}>
            {user.release.split("+")[0]} · node {user.nodeId}
          </span>
          <Segmented
            label="Theme"
            value={themeChoice.use()}
            onChange={chooseTheme}
            options={{ system: "System theme", light: "Light theme", dark: "Dark theme" }}
            icons={{ system: "screen", light: "sun", dark: "moon" }}
          />
        </div>
      </div>
    </header>
  );
}

/** Reloading drops all data of this user from memory. */
async function logOut() {
  await call("DELETE /session", {}).catch(() => undefined);
  setToken(null);
  requireReauthentication();
  location.reload();
}
