package orleansml.device.rounds

import orleansml.device.Example

/** The app's examples as they were at the start of a call. */
internal class LocalData(val examples: List<Example>, val heldOut: List<Example>)
