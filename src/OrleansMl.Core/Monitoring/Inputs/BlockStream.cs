using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Incidents;

namespace OrleansMl.Core.Monitoring.Inputs;

/// <summary>Collects the rows of closed windows until they are enough for a block.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BlockStream")]
public sealed record BlockStream
{
    /// <summary>The rows that have not been checked yet.</summary>
    [Id(0)]
    public InputSample? Pending { get; init; }

    /// <summary>The start of their first window.</summary>
    [Id(1)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>The start of the previous block.</summary>
    [Id(2)]
    public DateTimeOffset? PreviousSince { get; init; }

    [Id(3)]
    public IReadOnlyList<ColumnMemory>? Memory { get; init; }

    public BlockStream Add(SamplePlan plan, InputSample sample, DateTimeOffset start) =>
        this with
        {
            Pending = InputSamples.Merge(plan, Pending, sample),
            Since = Since ?? start,
        };
}
