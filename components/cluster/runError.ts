export { runError } from "../engine/runError";
