namespace OrleansMl.Contracts.Labeling.Manual;

/// <summary>The order in which rows are offered for labeling.</summary>
[GenerateSerializer]
[Alias("oml.LabelOrder")]
public enum LabelOrder
{
    /// <summary>
    /// Uses active learning to choose the next rows to label. It starts with the order <see cref="Diversity"/> and switches to
    /// <see cref="Uncertainty"/> once enough rows are labeled. Rows on which the labeling functions disagree are mixed in.
    /// </summary>
    Active = 0,

    /// <summary>Starts with the rows that a classifier is least certain about. The classifier is trained on the labels collected so far.</summary>
    Uncertainty = 1,

    /// <summary>Starts with the rows on which the labeling functions disagree most.</summary>
    Disagreement = 2,

    /// <summary>Groups similar rows into clusters, and offers a typical row from each cluster that has no labeled row yet.</summary>
    Diversity = 3,

    /// <summary>Offers rows from all splits, in random order.</summary>
    Random = 4,

    /// <summary>Offers rows from the test split in random order, so that test metrics computed from the labels are unbiased.</summary>
    Test = 5,

    /// <summary>Offers rows that other annotators have already labeled, so that inter-annotator agreement can be measured.</summary>
    Overlap = 6,
}
