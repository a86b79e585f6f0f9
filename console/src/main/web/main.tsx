import "uplot/dist/uPlot.min.css";
import "./styles/base.css";
import "./styles/shell.css";
import "./styles/controls.css";
import "./styles/content.css";
import "./styles/views.css";
import { render } from "preact";
import { App } from "./shell/App";

render(<App />, document.getElementById("app") ?? document.body);
