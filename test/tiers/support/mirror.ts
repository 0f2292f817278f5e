import { registryUrl } from "../../../lab/images/registry";
import type { ChosenK3s } from "../../../lab/k3s";

/** The mirror that a stack must name for its pods. The stand-in asks the lab's registry by itself. */
export const mirrorFor = ({ real }: ChosenK3s): string | undefined =>
  real ? registryUrl : undefined;
