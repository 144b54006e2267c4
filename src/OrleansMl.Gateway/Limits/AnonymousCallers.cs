using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Limits;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving;

namespace OrleansMl.Gateway.Limits;

/// <summary>Rate-limits unauthenticated requests by address. A valid key is never rejected because of its address.</summary>
internal sealed class AnonymousCallers(AddressLimits addresses, LimitMetrics metrics)
{
    /// <summary>Applies the limit to a request for an open route.</summary>
    /// <exception cref="RequestException">429: too many requests from the address.</exception>
    public void Require(HttpContext context)
    {
        if (!GatewayLoad.IsProbe(context.Request) && Take(context) is { } rejection)
            throw rejection;
    }

    /// <summary>Counts an authentication failure against the address's limit and returns the error to send.</summary>
    public Exception CountAuthenticationFailure(HttpContext context, Exception error) =>
        error is RequestException { Status: StatusCodes.Status401Unauthorized }
            ? Take(context) ?? error
            : error;

    private RequestException? Take(HttpContext context)
    {
        var wait = addresses.Take(context.Connection.RemoteIpAddress);
        if (wait <= TimeSpan.Zero)
            return null;
        metrics.Rejected("address");
        return RequestException.Limited(
            ErrorCodes.RateLimited,
            $"Too many requests without a valid API key from this address. Try again in {wait.TotalSeconds:0.###} s.",
            wait
        );
    }
}
