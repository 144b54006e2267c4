using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Files;

namespace OrleansMl.Gateway.Serving;

/// <summary>
/// Lets browsers predict from the web pages that <see cref="GatewayOptions.Origins"/> names (CORS). Callers show keys or tokens in headers, never
/// cookies, so that a page can do nothing here in its reader's name.
/// </summary>
internal static class PredictionOrigins
{
    // As long as browsers keep it at most.
    private static readonly TimeSpan Remembered = TimeSpan.FromHours(2);

    /// <summary>Answers browsers that ask whether a page may, and tells them with each answer.</summary>
    public static void Use(IApplicationBuilder app)
    {
        var origins = app
            .ApplicationServices.GetRequiredService<IOptions<GatewayOptions>>()
            .Value.Origins;
        if (origins.Count == 0)
            return;
        app.UseWhen(
            context =>
                IsPrediction(context.Request.Path) || OpenAiDialect.IsCall(context.Request.Path),
            predictions =>
                predictions.UseCors(policy =>
                    policy
                        .WithOrigins([.. origins])
                        .WithMethods(HttpMethods.Get, HttpMethods.Head, HttpMethods.Post)
                        .WithHeaders(
                            HeaderNames.Authorization,
                            HeaderNames.ContentType,
                            Authenticator.KeyHeader,
                            InferenceResponder.HeaderLength,
                            InferenceService.KeyHeader
                        )
                        .WithExposedHeaders(
                            HeaderNames.RetryAfter,
                            InferenceResponder.HeaderLength,
                            InferenceService.PredictionHeader,
                            InferenceService.CacheHeader,
                            PredictionStream.ReadingHeader,
                            PredictionStream.FeaturesHeader
                        )
                        .SetPreflightMaxAge(Remembered)
                )
        );
    }

    // The Open Inference Protocol without its repository, and what predicts and tells outcomes below a model.
    private static bool IsPrediction(PathString path)
    {
        if (path.StartsWithSegments("/v2", StringComparison.OrdinalIgnoreCase, out var rest))
            return !rest.StartsWithSegments("/repository", StringComparison.OrdinalIgnoreCase);
        if (
            !path.StartsWithSegments(
                "/api/v1/models",
                StringComparison.OrdinalIgnoreCase,
                out var below
            )
        )
            return false;
        // Nothing, the model's name, what is asked of it.
        return below.Value?.ToLowerInvariant().Split('/')
            is [_, _, "predict" or "feedback", ..]
                or [_, _, "versions", _, "predict", ..];
    }
}
