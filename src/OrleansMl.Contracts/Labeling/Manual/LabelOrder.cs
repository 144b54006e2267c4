namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The order in which rows are offered for labeling.</summary>
[GenerateSerializer]
[Alias("oml.LabelOrder")]
public enum LabelOrder
{
    /// <summary>Active learning: cluster representatives first, then uncertain rows, mixed with rows on which the labeling functions conflict.</summary>
    Active = 0,

    /// <summary>Rows about which a classifier trained on the labels so far is least certain.</summary>
    Uncertainty = 1,

    /// <summary>Rows on which the labeling functions conflict most.</summary>
    Disagreement = 2,

    /// <summary>Rows that represent clusters without labels.</summary>
    Diversity = 3,

    /// <summary>Rows of all splits, in random order.</summary>
    Random = 4,

    /// <summary>Rows of the test split, in random order, for unbiased test metrics.</summary>
    Test = 5,

    /// <summary>Rows that other people have labeled, for measuring agreement.</summary>
    Overlap = 6,
}
