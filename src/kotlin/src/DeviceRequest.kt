package orleansml.device

/** An HTTP request of the device protocol. It is safe to repeat. */
public class DeviceRequest(
    public val method: String,
    public val url: String,
    public val headers: Map<String, String>,
    public val body: ByteArray?,
) {
    /** Returns a copy with more headers. */
    public fun withHeaders(added: Map<String, String>): DeviceRequest =
        DeviceRequest(method, url, headers + added, body)
}
