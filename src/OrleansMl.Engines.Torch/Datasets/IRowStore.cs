namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>A <see cref="RowStore{T}"/> of any element type.</summary>
internal interface IRowStore
{
    /// <summary>The bytes of one row.</summary>
    int RowBytes { get; }

    /// <summary>Where the rows are stored if they are on disk; null if they are in memory.</summary>
    SpillDirectory? Spill { get; }

    /// <summary>Copies consecutive rows to a store in memory that has the same element type and width.</summary>
    void CopyTo(int first, int count, IRowStore target, int targetRow);
}
