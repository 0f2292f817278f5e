import { interruptEverywhere } from "../../support/cluster/interruptions";

describe("a kill, a power cut or a laptop's sleep loses no write at any step of", () => {
  interruptEverywhere(1);
});
