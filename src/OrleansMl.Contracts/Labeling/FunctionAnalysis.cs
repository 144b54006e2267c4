using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Labeling;

/// <summary>Statistics on the votes of one labeling function. Coverage, overlaps and conflicts are fractions of all rows, from 0 to 1.</summary>
public sealed record FunctionAnalysis
{
    /// <summary>The function's name.</summary>
    public required string Name { get; init; }

    /// <summary>The function's version, such as <c>spam:has_link@2</c>.</summary>
    public required string Id { get; init; }

    /// <summary>The classes that the labeling function voted for.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The number of rows on which the labeling function votes.</summary>
    public long Votes { get; init; }

    /// <summary>The fraction of rows on which the labeling function votes.</summary>
    public double Coverage { get; init; }

    /// <summary>The fraction of rows on which this labeling function and at least one other function both vote.</summary>
    public double Overlaps { get; init; }

    /// <summary>The fraction of rows on which this labeling function and another function vote for different classes.</summary>
    public double Conflicts { get; init; }

    /// <summary>The number of rows on which the function's vote matches the human label.</summary>
    public long Correct { get; init; }

    /// <summary>The number of rows on which the function's vote contradicts the human label.</summary>
    public long Incorrect { get; init; }

    /// <summary>
    /// The accuracy of the labeling function's votes, measured on the rows that have a human label. Null if the function votes on none of those rows.
    /// </summary>
    public double? Accuracy { get; init; }

    /// <summary>The 95% Wilson interval of <see cref="Accuracy"/>.</summary>
    public ConfidenceInterval? AccuracyInterval { get; init; }

    /// <summary>
    /// Example rows on which the labeling function votes. Rows with incorrect votes are listed first, followed by rows on which another
    /// function disagrees, and then the remaining rows.
    /// </summary>
    public IReadOnlyList<VoteExample> Examples { get; init; } = [];
}
