using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Models;

/// <summary>Persistent state of a model version.</summary>
[GenerateSerializer]
[Alias("oml.ModelVersionState")]
internal sealed record ModelVersionState
{
    [Id(0)]
    public ModelVersionSnapshot? Version { get; init; }

    /// <summary>Whether the version is in the trash, and therefore not in the catalog.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsTrashed { get; init; }
}
