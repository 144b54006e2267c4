package orleansml.device

/** The cluster has forgotten the device, which has erased its state. */
public class ForgottenException internal constructor() :
    DeviceException("This device was forgotten. It takes no part until the app calls enrolAgain().")
