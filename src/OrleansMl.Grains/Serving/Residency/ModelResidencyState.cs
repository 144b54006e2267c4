namespace OrleansMl.Grains.Serving.Residency;

/// <summary>The persistent state of a model's residency grain.</summary>
[GenerateSerializer]
[Alias("oml.ModelResidencyState")]
internal sealed record ModelResidencyState
{
    /// <summary>Versions that no silo may load.</summary>
    [Id(0)]
    public IReadOnlyList<int> Unloaded { get; init; } = [];
}
