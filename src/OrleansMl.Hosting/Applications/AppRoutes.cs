using Microsoft.AspNetCore.Authorization;
using OrleansMl.Console;
using OrleansMl.Gateway.Operations;
using OrleansMl.Storage.Features.Translation;

namespace OrleansMl.Hosting.Applications;

/// <summary>The catch-all routes that pass an application's requests to the <see cref="IsolatedWebApp"/>.</summary>
internal sealed class AppRoutes(AppSettings settings, IsolatedWebApp web)
{
    public const string DefaultPrefix = "/ml";

    private const string Rest = "omlPath";

    // With one of these as the prefix, a redirect that lacks the prefix would look as if it had it.
    private static readonly string[] OwnPaths =
    [
        "/api",
        "/api/v1",
        "/console",
        "/docs",
        "/fl",
        "/v2",
    ];

    // gRPC clients cannot add a prefix.
    private static readonly string[] GrpcServices =
    [
        "/inference.GRPCInferenceService",
        "/oml.federated.v1.DeviceService",
    ];

    // UseForwardedHeaders replaces X-Forwarded-For with X-Original-For.
    private static readonly string[] ProxyHeaders =
    [
        "Forwarded",
        "X-Forwarded-For",
        "X-Original-For",
    ];

    private readonly bool _hasAuthentication = settings.Configuration.Security.IsConfigured();

    /// <summary>Null if nothing is mapped.</summary>
    public string? Prefix { get; private set; }

    public bool HasApi { get; private set; }

    public bool HasConsole { get; private set; }

    public IEndpointConventionBuilder MapApi(IEndpointRouteBuilder endpoints, string prefix)
    {
        if (HasApi)
            throw new InvalidOperationException(
                "MapOrleansMl has already been called. Call it only once."
            );
        if (endpoints is RouteGroupBuilder && settings.PublicUrl is null)
            throw new InvalidOperationException(
                "MapOrleansMl was called on a route group, whose prefix OrleansMl cannot read. Set OrleansMl:PublicUrl to the API's full URL, or call MapOrleansMl on the application with the whole prefix."
            );

        SetPrefix(prefix);
        HasApi = true;

        var group = CreateGroup(endpoints);
        Forward(group, Prefix, "");
        foreach (var service in GrpcServices)
            Forward(group, "", service);

        // Other silos prove themselves with the cluster's secret, and cannot meet requirements that the application adds.
        Forward(CreateGroup(endpoints).AllowAnonymous(), Prefix, "/internal/artifacts");
        return group;
    }

    public IEndpointConventionBuilder MapConsole(IEndpointRouteBuilder endpoints, string? prefix)
    {
        if (HasConsole)
            throw new InvalidOperationException(
                "MapOrleansMlConsole has already been called. Call it only once."
            );
        SetPrefix(prefix ?? Prefix ?? DefaultPrefix);
        HasConsole = true;

        var group = CreateGroup(endpoints);
        Forward(group, Prefix, ConsoleEndpoints.Root);
        return group;
    }

    private void SetPrefix(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var path = $"/{prefix.Trim('/')}";
        if (!ProxyPath.IsValid(path))
            throw new ArgumentException(
                $"Expected {ProxyPath.Expected}, got '{prefix}'.",
                nameof(prefix)
            );
        if (OwnPaths.Contains(path, StringComparer.OrdinalIgnoreCase))
            throw new ArgumentException(
                $"OrleansMl's own routes begin with '{path}', so it cannot be the prefix. Use '{path}/ml', for example.",
                nameof(prefix)
            );
        if (Prefix is not null && Prefix != path)
            throw new ArgumentException(
                $"The API and the console share one prefix: expected '{Prefix}', got '{prefix}'. The console is at PREFIX/console.",
                nameof(prefix)
            );

        Prefix = path;
    }

    private RouteGroupBuilder CreateGroup(IEndpointRouteBuilder endpoints)
    {
        // Event streams stay open, and an output cache would give one key's responses to other callers.
        var group = endpoints
            .MapGroup("")
            .ExcludeFromDescription()
            .CacheOutput(policy => policy.NoCache());
        group.DisableRequestTimeout();

        if (_hasAuthentication)
            ((IEndpointConventionBuilder)group).Finally(SkipFallbackPolicy);
        return group;
    }

    // The application's fallback policy does not know our keys. A policy that it requires explicitly still applies.
    private static void SkipFallbackPolicy(EndpointBuilder endpoint)
    {
        if (
            !endpoint.Metadata.Any(item =>
                item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData
            )
        )
            endpoint.Metadata.Add(new AllowAnonymousAttribute());
    }

    private void Forward(RouteGroupBuilder group, string? prefix, string root) =>
        group.Map($"{prefix}{root}/{{**{Rest}}}", context => ForwardAsync(context, root));

    private Task ForwardAsync(HttpContext context, string root)
    {
        // A reverse proxy on this machine makes remote requests look local.
        if (
            !_hasAuthentication
            && Array.Find(ProxyHeaders, context.Request.Headers.ContainsKey) is { } header
        )
            return Results
                .Text(
                    $"No API keys are configured, so requests through a proxy are denied. This request has the header {header}. Set OrleansMl:Security:ApiKeys.",
                    statusCode: StatusCodes.Status403Forbidden
                )
                .ExecuteAsync(context);

        // Measured from the end, because the application may have mapped the prefix inside a route group.
        var path = context.Request.Path.Value!;
        var rest = context.GetRouteValue(Rest) as string ?? "";
        var baseLength =
            path.AsSpan(0, path.Length - rest.Length).TrimEnd('/').Length - root.Length;
        var inner = new PathString(path[baseLength..]);

        // The application may protect the console more strictly than the API.
        if (
            root.Length == 0
            && HasConsole
            && inner.StartsWithSegments(ConsoleEndpoints.Root, StringComparison.OrdinalIgnoreCase)
        )
            return Results.NotFound().ExecuteAsync(context);

        return web.InvokeAsync(context, new PathString(path[..baseLength]), inner);
    }
}
