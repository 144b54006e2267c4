namespace OrleansMl.Grains.Flows;

/// <summary>Persistent list of the flows that subscribe to a subject.</summary>
[GenerateSerializer]
[Alias("oml.NoticeBoardState")]
internal sealed record NoticeBoardState
{
    [Id(0)]
    public IReadOnlyList<string> Flows { get; init; } = [];
}
