using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Ranges;

/// <summary>The status of a learner's partition.</summary>
/// <param name="State">The <see cref="RangeState"/> as JSON; null if the keys could not be opened.</param>
/// <param name="Dead">Dead letters that the next checkpoint will store.</param>
[GenerateSerializer, Immutable]
[Alias("oml.RangeReport")]
internal sealed record RangeReport(
    int? Version,
    long Position,
    long Keys,
    int Dead,
    string? State,
    KeySnapshot[] Top,
    string[] Ignored
)
{
    /// <summary>Why the partition makes no progress; null if it does.</summary>
    [Id(0)]
    public string? Problem { get; init; }

    /// <summary>Why the partition, or some of its callers, stay on an earlier version.</summary>
    [Id(1)]
    public string? HeldBack { get; init; }

    /// <summary>The keys that lose most; null if the keys could not be opened.</summary>
    [Id(2)]
    public KeySnapshot[]? Worst { get; init; }
}
