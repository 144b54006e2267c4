namespace OrleansMl.Retraining.Core.Tables;

/// <summary>What a training has made of a row's label.</summary>
public enum TableRowState
{
    /// <summary>The row is mature, and has its own label.</summary>
    Labeled,

    /// <summary>The row was learned with the default outcome.</summary>
    Defaulted,

    /// <summary>The row has no label, while the labeled rows of its time were learned.</summary>
    Open,

    /// <summary>No row of its time was learned, with or without a label.</summary>
    Young,
}
