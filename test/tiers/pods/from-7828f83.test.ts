import { describeUpdateFrom } from "./support/updateFrom";

describeUpdateFrom("7828f83");
