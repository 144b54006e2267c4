namespace OrleansMl.Services.Comparisons;

/// <summary>One page of the rows that a <see cref="ConfusionQuery"/> selects.</summary>
public sealed class ConfusionMatches
{
    /// <summary>The rows, in the dataset's order.</summary>
    public IList<PredictedRow> Rows { get; } = [];

    /// <summary>The position at which the search continues; null if it reached the dataset's end.</summary>
    public long? Next { get; internal set; }

    /// <summary>The number of searched rows that the model could not score.</summary>
    public int Rejected { get; internal set; }

    /// <summary>Whether the served model predicted them, although it has learned held-out rows.</summary>
    public bool MayBeLearned { get; internal set; }
}
