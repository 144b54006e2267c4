using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Persistent state of a model version.</summary>
[GenerateSerializer]
[Alias("oml.ModelVersionState")]
internal sealed record ModelVersionState
{
    [Id(0)]
    public ModelVersionSnapshot? Version { get; init; }
}
