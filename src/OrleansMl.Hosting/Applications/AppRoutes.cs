using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using OrleansMl.Console;
using OrleansMl.Gateway.Operations;
using OrleansMl.Storage.Features.Translation;

namespace OrleansMl.Hosting.Applications;

/// <summary>The catch-all routes that pass an application's requests to the <see cref="IsolatedWebApp"/>.</summary>
internal sealed class AppRoutes(AppSettings settings, IsolatedWebApp web)
{
    public const string DefaultPrefix = "/ml";

    public const string Devices = "/fl";
    public const string Health = "/health";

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
    private const string InferenceService = "/inference.GRPCInferenceService";
    private const string DeviceService = "/oml.federated.v1.DeviceService";

    private readonly AppUsers _users = new(settings);

    // The application may protect these differently, so the API's route must not reach them.
    private readonly List<string> _mappedApart = [];

    /// <summary>Null if nothing is mapped.</summary>
    public string? Prefix { get; private set; }

    public bool HasApi { get; private set; }

    public bool HasConsole => _mappedApart.Contains(ConsoleEndpoints.Root);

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
        Forward(group, "", InferenceService);
        Forward(group, "", DeviceService)
            .Add(endpoint => ((RouteEndpointBuilder)endpoint).Order = 1);

        // Other silos prove themselves with the cluster's secret, and cannot meet requirements that the application adds.
        Forward(CreateGroup(endpoints).AllowAnonymous(), Prefix, "/internal/artifacts");
        return group;
    }

    /// <summary>Maps the console, the devices' routes or the health checks with requirements of their own.</summary>
    /// <param name="method">The public method, for messages.</param>
    public IEndpointConventionBuilder MapPart(
        IEndpointRouteBuilder endpoints,
        string? prefix,
        string root,
        string method
    )
    {
        if (_mappedApart.Contains(root))
            throw new InvalidOperationException(
                $"{method} has already been called. Call it only once."
            );

        SetPrefix(prefix ?? Prefix ?? DefaultPrefix);
        _mappedApart.Add(root);

        var group = CreateGroup(endpoints, isOpen: root == Health);
        Forward(group, Prefix, root);
        if (root == Devices)
            Forward(group, "", DeviceService);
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

    private RouteGroupBuilder CreateGroup(IEndpointRouteBuilder endpoints, bool isOpen = false)
    {
        // Event streams stay open, and an output cache would give one key's responses to other callers.
        var group = endpoints
            .MapGroup("")
            .ExcludeFromDescription()
            .CacheOutput(policy => policy.NoCache());
        group.DisableRequestTimeout();

        if (_users.HasAuthentication || isOpen)
            ((IEndpointConventionBuilder)group).Finally(SkipFallbackPolicy);
        return group;
    }

    // The application's fallback policy does not know our keys. A policy that it requires explicitly still applies.
    private static void SkipFallbackPolicy(EndpointBuilder endpoint)
    {
        if (!AppUsers.HasExplicitPolicy(endpoint.Metadata))
            endpoint.Metadata.Add(new AllowAnonymousAttribute());
    }

    private IEndpointConventionBuilder Forward(
        RouteGroupBuilder group,
        string? prefix,
        string root
    ) => group.Map($"{prefix}{root}/{{**{Rest}}}", context => ForwardAsync(context, root));

    private async Task ForwardAsync(HttpContext context, string root)
    {
        if (root != Health && _users.FindDenial(context) is { } denial)
        {
            await Results
                .Text(denial, statusCode: StatusCodes.Status403Forbidden)
                .ExecuteAsync(context);
            return;
        }

        // Measured from the end, because the application may have mapped the prefix inside a route group.
        var path = context.Request.Path.Value!;
        var rest = context.GetRouteValue(Rest) as string ?? "";
        var baseLength =
            path.AsSpan(0, path.Length - rest.Length).TrimEnd('/').Length - root.Length;
        var inner = new PathString(path[baseLength..]);

        if (
            root.Length == 0
            && _mappedApart.Exists(part =>
                inner.StartsWithSegments(part, StringComparison.OrdinalIgnoreCase)
            )
        )
        {
            await Results.NotFound().ExecuteAsync(context);
            return;
        }

        if (root == ConsoleEndpoints.Root && await _users.NeedsSignInAsync(context))
        {
            await context.ChallengeAsync();
            return;
        }

        context.Features.Set(_users.Identify(context));
        await web.InvokeAsync(context, new PathString(path[..baseLength]), inner);
    }
}
