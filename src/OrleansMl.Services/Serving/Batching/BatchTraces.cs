using System.Diagnostics;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Batching;

/// <summary>
/// Emits queue and inference spans for traced requests. Both are written after the run, because a batch serves many requests. An untraced
/// request costs one check.
/// </summary>
internal static class BatchTraces
{
    private static readonly ActivitySource Source = new(GrainTelemetry.Name);

    /// <summary>The parent span for the current request, or default if it is not traced.</summary>
    public static ActivityContext Caller =>
        Source.HasListeners() && Activity.Current is { Recorded: true } caller
            ? caller.Context
            : default;

    /// <summary>Writes the spans of one call.</summary>
    /// <param name="caller">The value of <see cref="Caller"/> when the request arrived.</param>
    /// <param name="calls">The number of requests in the batch.</param>
    /// <param name="arrived">The request's arrival timestamp.</param>
    /// <param name="began">The run's start timestamp.</param>
    /// <param name="ended">The run's end timestamp.</param>
    public static void Write(
        ActivityContext caller,
        ModelVersionId version,
        int calls,
        long arrived,
        long began,
        long ended,
        TimeProvider time
    )
    {
        if (caller == default)
            return;
        var now = time.GetUtcNow();
        if (began > arrived)
            Add("wait", At(arrived), At(began));
        Add("run", At(began), At(ended));

        DateTimeOffset At(long timestamp) => now - time.GetElapsedTime(timestamp);

        void Add(string what, DateTimeOffset from, DateTimeOffset to)
        {
            using var span = Source.StartActivity(
                $"{what} {version.Name}",
                ActivityKind.Internal,
                caller,
                startTime: from
            );
            span?.SetTag("oml.model.version", version.Version)
                .SetTag("oml.batch.calls", calls)
                .SetEndTime(to.UtcDateTime);
        }
    }
}
