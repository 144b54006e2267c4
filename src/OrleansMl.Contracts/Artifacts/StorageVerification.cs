namespace OrleansMl.Contracts.Artifacts;

/// <summary>The result of checking the hashes of one page of stored files.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StorageVerification")]
public sealed record StorageVerification
{
    /// <summary>The number of files that were checked.</summary>
    [Id(0)]
    public long Files { get; init; }

    /// <summary>The files that were missing or damaged.</summary>
    [Id(1)]
    public IReadOnlyList<DamagedFile> Damaged { get; init; } = [];

    /// <summary>The value of <c>after</c> for the next page; null after the last page.</summary>
    [Id(2)]
    public string? Next { get; init; }
}
