using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Training.Online;

/// <summary>How an online run follows the retrainings and rollbacks of its model.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OnlineStatus")]
public sealed record OnlineStatus
{
    /// <summary>The version whose weights the run continues from; null if it began with random weights.</summary>
    [Id(0)]
    public ModelVersionId? Base { get; init; }

    /// <summary>Why the run registers no versions at present; null while it learns.</summary>
    [Id(1)]
    public string? PausedReason { get; init; }

    /// <summary>The number of events that were skipped since <see cref="Base"/> last changed, because they are older than that version or lack one of its columns.</summary>
    [Id(2)]
    public long SkippedEvents { get; init; }
}
