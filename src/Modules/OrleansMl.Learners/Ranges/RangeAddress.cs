namespace OrleansMl.Learners.Ranges;

/// <summary>A partition of a learner.</summary>
/// <param name="Revision">The group's revision as the caller knows it. An owner that runs an older one is about to restart.</param>
[GenerateSerializer, Immutable]
[Alias("oml.RangeAddress")]
internal sealed record RangeAddress(
    string Topic,
    string Learner,
    int Partition,
    DateTimeOffset CreatedAt,
    long Revision
);
