namespace OrleansMl.Contracts.Erasure;

/// <summary>
/// Everything that is needed to recognize erased values again. It contains no value, but its holder can test a guess, so protect it
/// like a backup.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ErasureRecord")]
public sealed record ErasureRecord
{
    /// <summary>The ID of the erasure that created the record.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The project that the record applies to; null for all projects.</summary>
    [Id(1)]
    public string? Project { get; init; }

    /// <summary>The names of the identifier's columns.</summary>
    [Id(2)]
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>The key of the hashes, as 64 hexadecimal digits.</summary>
    [Id(3)]
    public required string Key { get; init; }

    /// <summary>The hashes of the values and of their pseudonyms.</summary>
    [Id(4)]
    public required IReadOnlyList<ValueHash> Hashes { get; init; }
}
