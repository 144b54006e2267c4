using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Labeling;

/// <summary>How one labeling function votes. Coverage, overlaps and conflicts are fractions of all rows, from 0 to 1.</summary>
public sealed record FunctionAnalysis
{
    /// <summary>The function's name.</summary>
    public required string Name { get; init; }

    /// <summary>The function's version, such as <c>spam:has_link@2</c>.</summary>
    public required string Id { get; init; }

    /// <summary>The classes that it voted for.</summary>
    public IReadOnlyList<string> Classes { get; init; } = [];

    /// <summary>The number of rows on which it votes.</summary>
    public long Votes { get; init; }

    /// <summary>The fraction of rows on which it votes.</summary>
    public double Coverage { get; init; }

    /// <summary>The fraction of rows on which it and another function vote.</summary>
    public double Overlaps { get; init; }

    /// <summary>The fraction of rows on which it votes and another function votes for a different class.</summary>
    public double Conflicts { get; init; }

    /// <summary>Its votes that match a label from people.</summary>
    public long Correct { get; init; }

    /// <summary>Its votes that contradict a label from people.</summary>
    public long Incorrect { get; init; }

    /// <summary>The fraction of its votes on labeled rows that are correct; null if it votes on no labeled row.</summary>
    public double? Accuracy { get; init; }

    /// <summary>The 95% Wilson interval of <see cref="Accuracy"/>.</summary>
    public ConfidenceInterval? AccuracyInterval { get; init; }

    /// <summary>Example rows: incorrect votes first, then conflicts, then other votes.</summary>
    public IReadOnlyList<VoteExample> Examples { get; init; } = [];
}
