using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace OrleansMl.Console.Layout;

/// <summary>Writes page responses.</summary>
internal static class Page
{
    // Scripts and styles load only from the console's files; none are inline.
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'self'; frame-ancestors 'none'";

    /// <summary>Renders the whole page with its headers, then sends it. Errors are thrown before anything is sent.</summary>
    public static Task WriteAsync<TPage>(
        HttpContext context,
        Dictionary<string, object?>? parameters = null,
        bool hasEmbeddedImages = false
    )
        where TPage : IComponent
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = hasEmbeddedImages
            ? Policy.Replace("img-src 'self'", "img-src 'self' data:", StringComparison.Ordinal)
            : Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        // Page content depends on the viewer's permissions.
        headers.CacheControl = "no-cache, no-store";
        return new RazorComponentResult<TPage>(parameters ?? [])
        {
            PreventStreamingRendering = true,
        }.ExecuteAsync(context);
    }

    /// <summary>Redirects after a form post, so that a reload does not resubmit it.</summary>
    public static void SeeOther(HttpContext context, string target)
    {
        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location = target;
    }
}
