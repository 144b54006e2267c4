using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Diagnostics;

namespace OrleansMl.Core.Training.Workers;

/// <summary>Worker to silo: progress and points gathered since the last such message.</summary>
public sealed record WorkerProgress : WorkerMessage
{
    public required TrainingProgress Progress { get; init; }

    /// <summary>New points, in order, at most <see cref="WorkerProtocol.MaxPointsPerFrame"/>.</summary>
    public required IReadOnlyList<MetricPoint> Points { get; init; }

    /// <summary>New results of the diagnostics, if there are any.</summary>
    public DiagnosticsUpdate? Diagnostics { get; init; }
}
