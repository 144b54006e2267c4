using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Core.Erasure;

/// <summary>Rows of the database that hold erased values.</summary>
/// <param name="Place">Their description.</param>
/// <param name="Erase">Deletes or redacts them; null if they cannot be changed.</param>
public sealed record DatabaseFinding(ErasurePlace Place, Func<CancellationToken, Task>? Erase)
{
    /// <summary>The resource that the rows belong to, if any.</summary>
    public string? Resource { get; init; }

    /// <summary>Whether only <see cref="ErasedValues.Everywhere"/> matches them.</summary>
    public bool IsOtherMatch { get; init; }
}
