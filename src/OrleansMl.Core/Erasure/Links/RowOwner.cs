namespace OrleansMl.Core.Erasure.Links;

/// <summary>Whose row it is, by its own cells.</summary>
public enum RowOwner
{
    /// <summary>The row has no identifier.</summary>
    Unknown = 0,

    /// <summary>A named column holds someone else's identifier.</summary>
    Other = 1,

    /// <summary>The row holds an erased value as its identifier.</summary>
    Erased = 2,
}
