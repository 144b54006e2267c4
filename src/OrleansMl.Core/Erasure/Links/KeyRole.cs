namespace OrleansMl.Core.Erasure.Links;

/// <summary>How a table's rows relate to the other rows with the same key.</summary>
public enum KeyRole
{
    /// <summary>The table may say whose case a key is, as a model's training data does.</summary>
    Source = 0,

    /// <summary>Other rows were derived from these very rows, so one that is not erased accounts for its key.</summary>
    Origin = 1,

    /// <summary>The rows were derived, and lost their identifier. Each must be accounted for.</summary>
    Derived = 2,

    /// <summary>The rows are erased with the key, but their source need not be stored.</summary>
    Reference = 3,

    /// <summary>The rows hold features of the key. They are listed if only erased rows had it, and are otherwise aggregates.</summary>
    Joined = 4,

    /// <summary>It is no longer known where the rows came from, so those with the key are listed.</summary>
    Orphaned = 5,
}
