using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>Recognizes requests to MLflow's API, which has its own error format and credentials. As metadata, marks such a route outside its paths.</summary>
internal sealed class MlflowDialect
{
    private const string NotFound = "ENDPOINT_NOT_FOUND";

    // Fragments of the paths of MLflow features that the cluster does not have.
    private static readonly (string Fragment, string Feature)[] Unsupported =
    [
        ("/traces", "traces"),
        ("/assessments", "trace assessments"),
        ("/prompt", "prompts"),
        ("/gateway", "AI gateway"),
        ("/scorers/online", "online scoring"),
        ("/scorer/invoke", "scoring on the server"),
        ("/webhooks", "webhooks"),
        ("/workspaces", "workspaces (use projects)"),
        ("/users", "users (use API keys)"),
        ("/permissions", "permissions (use API keys and projects)"),
    ];

    private MlflowDialect() { }

    public static MlflowDialect Metadata { get; } = new();

    public static bool IsCall(HttpContext context) =>
        context.Request.Path.StartsWithSegments("/api/2.0", StringComparison.Ordinal)
        || context.Request.Path.StartsWithSegments("/api/3.0", StringComparison.Ordinal)
        || context.Request.Path.StartsWithSegments("/v1/traces", StringComparison.Ordinal)
        || context.GetEndpoint()?.Metadata.GetMetadata<MlflowDialect>() is not null;

    /// <summary>Removes the <c>ajax-</c> with which MLflow's web UI calls the same routes.</summary>
    public static void NormalizePath(HttpRequest request)
    {
        if (
            request.Path.StartsWithSegments("/ajax-api", StringComparison.Ordinal, out var rest)
            && rest.Value is ['/', '2' or '3', '.', '0', '/', ..]
        )
            request.Path = new PathString("/api").Add(rest);

        // Scripts build this address by appending to a tracking URI that may end in a slash, which MLflow's server accepts.
        if (request.Path.Value is "//get-artifact" or "//model-versions/get-artifact")
            request.Path = request.Path.Value[1..];
    }

    /// <summary>Returns an error as MLflow's clients read it. They choose what to do by its code.</summary>
    public static Dictionary<string, string> BodyOf(
        HttpRequest request,
        int status,
        Contracts.Operations.ApiError error
    )
    {
        var message =
            error.Code == ErrorCodes.RouteNotFound ? DescribeMissingRoute(request) : error.Error;
        return new()
        {
            ["error_code"] = CodeOf(status, error.Code),
            ["message"] = error.TraceId is null ? message : $"{message} Trace ID: {error.TraceId}",
        };
    }

    private static string CodeOf(int status, string code) =>
        status switch
        {
            _ when code is [>= 'A' and <= 'Z', ..] => code,
            401 => "UNAUTHENTICATED",
            403 => "PERMISSION_DENIED",
            404 when code == ErrorCodes.RouteNotFound => NotFound,
            404 => "RESOURCE_DOES_NOT_EXIST",
            405 => NotFound,
            409 => "RESOURCE_CONFLICT",
            429 => "REQUEST_LIMIT_EXCEEDED",
            501 => "NOT_IMPLEMENTED",
            503 => "TEMPORARILY_UNAVAILABLE",
            507 => "RESOURCE_EXHAUSTED",
            >= 500 => "INTERNAL_ERROR",
            _ => "INVALID_PARAMETER_VALUE",
        };

    private static string DescribeMissingRoute(HttpRequest request)
    {
        var (_, feature) = Array.Find(Unsupported, each =>
            request.Path.Value!.Contains(each.Fragment, StringComparison.Ordinal)
        );
        var problem = feature is null
            ? "has no such MLflow endpoint"
            : $"does not support MLflow's {feature}";
        return $"OrleansMl {problem}: {request.Method} {request.Path}. It supports experiments, runs, artifacts, logged models, the model registry, evaluation datasets and registered scorers.";
    }
}
