namespace OrleansMl.Grains.Datasets;

/// <summary>Persistent state of a project's pseudonym key.</summary>
[GenerateSerializer]
[Alias("oml.PseudonymKeyState")]
internal sealed record PseudonymKeyState
{
    /// <summary>The key in Base64; null until it is first needed.</summary>
    [Id(0)]
    public string? Secret { get; init; }
}
