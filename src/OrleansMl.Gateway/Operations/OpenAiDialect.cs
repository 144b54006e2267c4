using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Gateway.Operations;

/// <summary>Recognizes requests to the OpenAI-compatible API, which has its own error format.</summary>
internal static class OpenAiDialect
{
    public const string EmbeddingsPath = "/v1/embeddings";
    public const string ModelsPath = "/v1/models";

    public static bool IsCall(PathString path) =>
        path.StartsWithSegments(EmbeddingsPath, StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments(ModelsPath, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns an error as OpenAI's clients read it.</summary>
    public static object BodyOf(int status, ApiError error) =>
        new
        {
            error = new Dictionary<string, string?>
            {
                ["message"] = error.TraceId is null
                    ? error.Error
                    : $"{error.Error} Trace ID: {error.TraceId}",
                ["type"] = status switch
                {
                    429 => "rate_limit_error",
                    >= 500 => "server_error",
                    _ => "invalid_request_error",
                },
                ["param"] = null,
                ["code"] = error.Code switch
                {
                    ErrorCodes.Unauthorized => "invalid_api_key",
                    ErrorCodes.NotFound => "model_not_found",
                    ErrorCodes.RateLimited => "rate_limit_exceeded",
                    ErrorCodes.QuotaExceeded => "insufficient_quota",
                    var code => code,
                },
            },
        };
}
