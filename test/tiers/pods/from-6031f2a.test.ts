import { describeUpdateFrom } from "./support/updateFrom";

describeUpdateFrom("6031f2a");
