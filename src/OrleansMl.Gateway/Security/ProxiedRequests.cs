using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Security;

/// <summary>Recognizes the requests of a reverse proxy on this machine, which makes remote callers look local.</summary>
public static class ProxiedRequests
{
    // UseForwardedHeaders replaces X-Forwarded-For with X-Original-For.
    private static readonly string[] Headers =
    [
        "Forwarded",
        "X-Forwarded-For",
        "X-Original-For",
        "X-Real-IP",
    ];

    /// <summary>Returns why a gateway without authentication denies a request; null if no proxy has marked it.</summary>
    public static string? FindDenial(HttpRequest request)
    {
        foreach (var header in Headers)
        {
            if (request.Headers.ContainsKey(header))
                return $"No API keys are configured, so requests through a proxy are denied. This request has the header {header}. Set OrleansMl:Security:ApiKeys.";
        }
        return null;
    }
}
