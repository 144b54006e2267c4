using System.Text.Json.Serialization;

namespace OrleansMl.Grains.Features;

/// <summary>The persistent state of a feature view.</summary>
[GenerateSerializer]
[Alias("oml.FeatureViewState")]
internal sealed record FeatureViewState
{
    /// <summary>The highest version number assigned, even if that version was deleted.</summary>
    [Id(0)]
    public int LastVersion { get; init; }

    /// <summary>The versions, oldest first.</summary>
    [Id(1)]
    public IReadOnlyList<FeatureViewVersion> Versions { get; init; } = [];

    /// <summary>The state that a restore brings back; null unless the resource is in the trash.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<FeatureViewVersion>? Trashed { get; init; }
}
