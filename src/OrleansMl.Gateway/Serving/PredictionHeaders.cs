using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Gateway.Serving;

/// <summary>The headers of a response with predictions.</summary>
internal static class PredictionHeaders
{
    /// <summary>The prediction ID, used to report its outcome.</summary>
    public const string Id = "X-Prediction-Id";

    /// <summary>Is <c>false</c> for <see cref="InferenceResponse.IsUnstored"/>, and otherwise absent.</summary>
    public const string Stored = "X-Prediction-Stored";

    /// <summary>Marks a cached response.</summary>
    public const string Cache = "X-Cache";

    public static void Set(InferenceResponse response, HttpContext context)
    {
        if (response.IsCached)
            context.Response.Headers[Cache] = "hit";
        if (response.PredictionId is { } id)
            context.Response.Headers[Id] = id.ToString();
        if (response.IsUnstored)
            context.Response.Headers[Stored] = "false";
    }
}
