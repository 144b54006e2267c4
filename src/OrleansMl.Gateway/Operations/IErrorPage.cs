using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>Metadata for browser-facing endpoints, which render errors as pages instead of JSON.</summary>
internal interface IErrorPage
{
    /// <summary>Writes the error page. The response has not started yet.</summary>
    Task WriteAsync(HttpContext context, ErrorResult errorResult);
}
