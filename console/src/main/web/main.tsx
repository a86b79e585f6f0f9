import "uplot/dist/uPlot.min.css";
import "./styles/base.css";
import "./styles/shell.css";
import "./styles/controls.css";
import "./styles/content.css";
import "./styles/views.css";
import { render } from "preact";
import { finishSignOn } from "./api/signOn";
import { App } from "./shell/App";

void finishSignOn().then(() => render(<App />, document.getElementById("app") ?? document.body));
