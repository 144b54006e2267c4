namespace OrleansMl.Federated.Core;

/// <summary>Labels that many devices share.</summary>
public sealed record LabelSet
{
    public required int Id { get; init; }

    public required IReadOnlyDictionary<string, string> Labels { get; init; }
}
