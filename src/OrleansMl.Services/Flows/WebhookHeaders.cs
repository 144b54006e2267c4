using System.Globalization;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Services.Flows;

/// <summary>Identifies and signs a webhook, both in OrleansMl's own headers and in those of Standard Webhooks (https://www.standardwebhooks.com).</summary>
public static class WebhookHeaders
{
    private const string SecretPrefix = "whsec_";

    /// <summary>Adds the headers of one delivery attempt.</summary>
    /// <param name="headers">The request's headers.</param>
    /// <param name="id">The step's id, which is the same in every attempt.</param>
    /// <param name="body">The request's body.</param>
    /// <param name="secret">The signing secret; empty to send no signatures.</param>
    /// <param name="now">The time of the attempt.</param>
    internal static void Add(
        HttpRequestHeaders headers,
        string id,
        byte[] body,
        string secret,
        DateTimeOffset now
    )
    {
        // Step ids contain dots, which separate the parts of the signed content.
        var webhookId =
            $"msg_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 16)}";
        var timestamp = now.ToUnixTimeSeconds();
        headers.Add("Idempotency-Key", id);
        headers.Add("webhook-id", webhookId);
        headers.Add("webhook-timestamp", timestamp.ToString(CultureInfo.InvariantCulture));
        if (secret.Length == 0)
            return;

        headers.Add(
            "X-Signature",
            $"sha256={Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), body))}"
        );
        headers.Add("webhook-signature", Sign(webhookId, timestamp, body, secret));
    }

    /// <summary>Computes the value of <c>webhook-signature</c>.</summary>
    /// <param name="id">The value of <c>webhook-id</c>.</param>
    /// <param name="timestamp">The value of <c>webhook-timestamp</c>.</param>
    /// <param name="body">The request's body.</param>
    /// <param name="secret"><c>whsec_</c> and the key in base64; of any other string, the UTF-8 bytes are the key.</param>
    public static string Sign(string id, long timestamp, ReadOnlySpan<byte> body, string secret)
    {
        ArgumentNullException.ThrowIfNull(secret);
        byte[] content =
        [
            .. Encoding.UTF8.GetBytes(
                string.Create(CultureInfo.InvariantCulture, $"{id}.{timestamp}.")
            ),
            .. body,
        ];
        return $"v1,{Convert.ToBase64String(HMACSHA256.HashData(KeyOf(secret), content))}";
    }

    private static byte[] KeyOf(string secret)
    {
        if (!secret.StartsWith(SecretPrefix, StringComparison.Ordinal))
            return Encoding.UTF8.GetBytes(secret);

        var encoded = secret[SecretPrefix.Length..];
        var key = new byte[encoded.Length];
        return
            Convert.TryFromBase64String(
                encoded.PadRight((encoded.Length + 3) / 4 * 4, '='),
                key,
                out var length
            )
            && length > 0
            ? key[..length]
            : Encoding.UTF8.GetBytes(secret);
    }
}
