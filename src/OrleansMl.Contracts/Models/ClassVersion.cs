namespace OrleansMl.Contracts.Models;

/// <summary>A version that was approved for an application's class.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ClassVersion")]
public sealed record ClassVersion
{
    /// <summary>The fingerprint of the class's properties; null if it is unknown.</summary>
    [Id(0)]
    public string? RowClass { get; init; }

    /// <summary>The last version that was served for the class.</summary>
    [Id(1)]
    public int Version { get; init; }

    /// <summary>The version that the application trained. It differs from <see cref="Version"/> after online learning.</summary>
    [Id(2)]
    public int Trained { get; init; }

    /// <summary>The version that replaced it as the champion.</summary>
    [Id(3)]
    public int ReplacedBy { get; init; }
}
