package orleansml.device

/** Sends a device's requests in the app's own way, for example to its backend and with its sign-in. */
public fun interface Transport {
    /** Returns the response whatever its status, and throws an [IOException] while the device is offline. */
    public suspend fun send(request: DeviceRequest): DeviceResponse
}
