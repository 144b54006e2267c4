using System.ComponentModel;

namespace OrleansMl.Contracts.Training;

/// <summary>Progress of an attempt.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AttemptReport")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AttemptReport
{
    /// <summary>The attempt's number, which serves as a fencing token: the run rejects reports from earlier attempts.</summary>
    [Id(0)]
    public required int Attempt { get; init; }

    /// <summary>The attempt's progress.</summary>
    [Id(1)]
    public required TrainingProgress Progress { get; init; }

    /// <summary>New metric points, at most 1,000.</summary>
    [Id(2)]
    public IReadOnlyList<MetricPoint> Points { get; init; } = [];

    /// <summary>
    /// The latest results of the training diagnostics, which replace the earlier results. If the value is null, the run keeps its earlier
    /// diagnostics.
    /// </summary>
    [Id(30)]
    public Diagnostics.TrainingDiagnostics? Diagnostics { get; init; }
}
