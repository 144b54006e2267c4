namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The order in which rows are offered for labeling.</summary>
[GenerateSerializer]
[Alias("oml.LabelOrder")]
public enum LabelOrder
{
    /// <summary>Active learning. This order starts as <see cref="Diversity"/> and switches to <see cref="Uncertainty"/> once enough rows are labeled. Rows on which the labeling functions disagree are mixed in.</summary>
    Active = 0,

    /// <summary>Rows about which a classifier trained on the labels so far is least certain.</summary>
    Uncertainty = 1,

    /// <summary>Rows on which the labeling functions conflict most.</summary>
    Disagreement = 2,

    /// <summary>A typical row from each cluster of similar rows that has no label yet.</summary>
    Diversity = 3,

    /// <summary>Rows of all splits, in random order.</summary>
    Random = 4,

    /// <summary>Rows of the test split, in random order, for unbiased test metrics.</summary>
    Test = 5,

    /// <summary>Rows that other people have labeled, for measuring agreement.</summary>
    Overlap = 6,
}
