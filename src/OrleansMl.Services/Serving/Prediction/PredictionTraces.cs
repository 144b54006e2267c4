using System.Diagnostics;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>Emits one span per model request, regardless of transport.</summary>
internal static class PredictionTraces
{
    private static readonly ActivitySource Source = new("OrleansMl.Serving");

    /// <summary>Whether the source has listeners. Without any, this check is the only cost.</summary>
    public static bool IsOn => Source.HasListeners();

    /// <summary>Starts the span, or returns null if the request is not traced.</summary>
    public static Activity? Begin(in InferenceRoute route) =>
        Source
            .StartActivity($"predict {route.Version.Name}")
            ?.SetTag("oml.model.name", route.Version.Name)
            .SetTag("oml.model.version", route.Version.Version);
}
