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
/// Enables CORS for predictions from <see cref="GatewayOptions.Origins"/>. Credentials are sent in headers, never cookies, so a page cannot act
/// on behalf of its visitor.
/// </summary>
internal static class PredictionOrigins
{
    // The longest time that browsers cache a preflight response.
    private static readonly TimeSpan PreflightMaxAge = TimeSpan.FromHours(2);

    /// <summary>Handles preflight requests and adds CORS headers to responses.</summary>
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
                            PredictionHeaders.Id,
                            PredictionHeaders.Stored,
                            PredictionHeaders.Cache,
                            PredictionStream.ReadingHeader,
                            PredictionStream.FeaturesHeader
                        )
                        .SetPreflightMaxAge(PreflightMaxAge)
                )
        );
    }

    // Matches the Open Inference Protocol routes except the repository, and a model's predict and feedback routes.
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
        // Segments: empty, model name, action.
        return below.Value?.ToLowerInvariant().Split('/')
            is [_, _, "predict" or "feedback", ..]
                or [_, _, "versions", _, "predict", ..];
    }
}
