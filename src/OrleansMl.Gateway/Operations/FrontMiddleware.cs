using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;

namespace OrleansMl.Gateway.Operations;

/// <summary>Normalizes requests before routing: applies the proxy's path base and drops the default content type of <c>curl -d</c>.</summary>
internal sealed class FrontMiddleware(RequestDelegate next, IOptions<GatewayOptions> options)
{
    private const string FormType = "application/x-www-form-urlencoded";
    private const string PrefixHeader = "X-Forwarded-Prefix";

    private readonly PathString _base = new(
        options.Value.PathBase.Length == 0 ? null : options.Value.PathBase
    );

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        if (request.Headers.TryGetValue(PrefixHeader, out var prefix))
        {
            // In an application, the base already has the mapped prefix, and its middleware may have applied the header.
            var proxy = ProxyPath.Read(prefix.ToString());
            if (!request.PathBase.StartsWithSegments(proxy, StringComparison.Ordinal))
                request.PathBase = proxy + request.PathBase;
        }
        if (_base.HasValue)
        {
            // Works whether or not the proxy strips the prefix.
            if (request.Path.StartsWithSegments(_base, StringComparison.Ordinal, out var rest))
                request.Path = rest;
            request.PathBase = _base;
        }
        MlflowDialect.NormalizePath(request);
        if (request.PathBase.HasValue)
            context.Response.OnStarting(PrefixLocationHeader, (context.Response, request.PathBase));
        if (request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) == true)
            ForgetFormType(request);
        return next(context);
    }

    // Routes set Location without the path base.
    private static Task PrefixLocationHeader(object state)
    {
        var (response, pathBase) = ((HttpResponse, PathString))state;
        var headers = response.Headers;
        var target = headers.Location.ToString();
        if (
            target.StartsWith('/')
            && !new PathString(target.Split('?', '#')[0]).StartsWithSegments(
                pathBase,
                StringComparison.Ordinal
            )
        )
            headers.Location = pathBase + target;
        return Task.CompletedTask;
    }

    // No API route takes a form. Cross-site pages can post one without a preflight, so browser requests keep their content type.
    private static void ForgetFormType(HttpRequest request)
    {
        if (
            request.Headers.Origin.Count == 0
            && !request.Headers.ContainsKey("Sec-Fetch-Site")
            && (
                request.Path.StartsWithSegments("/api", StringComparison.OrdinalIgnoreCase)
                || request.Path.StartsWithSegments("/v2", StringComparison.OrdinalIgnoreCase)
                || OpenAiDialect.IsCall(request.Path)
                || request.Path.StartsWithSegments(
                    "/get-online-features",
                    StringComparison.OrdinalIgnoreCase
                )
            )
        )
            request.Headers.ContentType = default;
    }
}
