import { describeUpdateFrom } from "./support/updateFrom";

describeUpdateFrom("0916872");
