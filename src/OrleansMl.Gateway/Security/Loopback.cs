using System.Net;
using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Security;

/// <summary>
/// Admits only loopback calls when no authentication is configured. Also blocks cross-site pages in the user's browser, which can reach
/// loopback but cannot forge the Host and Origin headers.
/// </summary>
internal static class Loopback
{
    public static void Require(HttpContext context)
    {
        if (context.Connection.RemoteIpAddress is { } remote && !IPAddress.IsLoopback(remote))
            throw RequestException.Unauthorized(
                $"No API keys are configured, so only loopback requests are accepted. Set {SecurityOptions.Section}:{nameof(SecurityOptions.ApiKeys)}."
            );
        if (ProxiedRequests.FindDenial(context.Request) is { } denial)
            throw RequestException.Forbidden(denial);
        var host = context.Request.Host.Host;
        if (!IsName(host))
            throw RequestException.Forbidden(
                $"The Host header must be a loopback address because no API keys are configured. This request's Host header is '{host}'."
            );
        var origin = context.Request.Headers.Origin.ToString();
        if (
            origin.Length > 0
            && !(Uri.TryCreate(origin, UriKind.Absolute, out var site) && IsName(site.Host))
        )
            throw RequestException.Forbidden(
                $"Cross-origin requests are denied because no API keys are configured. This request's Origin header is '{origin}'."
            );
    }

    /// <summary>Returns whether a request without credentials comes from a web page that the silo did not serve, even one on another local port.</summary>
    public static bool IsFromOtherOrigin(HttpContext context) =>
        Caller.Of(context) == Caller.Local && IsCrossOrigin(context.Request);

    /// <summary>Returns whether a browser sent a request for a page of another origin.</summary>
    public static bool IsCrossOrigin(HttpRequest request)
    {
        // Behind a proxy, the request's own scheme and host may differ from those that the browser knows.
        if (request.Headers["Sec-Fetch-Site"] == "same-origin")
            return false;

        var origin = request.Headers.Origin.ToString();
        return request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
            || (
                origin.Length > 0
                && !origin.Equals(
                    $"{request.Scheme}://{request.Host}",
                    StringComparison.OrdinalIgnoreCase
                )
            );
    }

    public static bool IsName(string host) =>
        string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase)
        || (
            IPAddress.TryParse(host.Trim('[', ']'), out var address)
            && IPAddress.IsLoopback(address)
        );
}
