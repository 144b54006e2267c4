package orleansml.device

import org.json.JSONException
import org.json.JSONObject
import orleansml.device.formats.parseJson

// The parser's message can quote the whole body.
private const val MAX_DETAIL = 80

/** The HTTP response to a [DeviceRequest]. The names of its headers may have any letter case. */
public class DeviceResponse(
    public val status: Int,
    public val headers: Map<String, String>,
    public val body: ByteArray,
) {
    internal fun header(name: String): String? = headers.entries.find { it.key.equals(name, ignoreCase = true) }?.value

    /** Reads the JSON body. Any other body comes from something in between, such as a captive portal. */
    internal fun <T> read(parse: (JSONObject) -> T): T =
        try {
            parse(parseJson(body))
        } catch (error: JSONException) {
            val detail = error.message?.take(MAX_DETAIL)
            throw OfflineException("The response is not that of an OrleansMl gateway: $detail", cause = error)
        }
}
