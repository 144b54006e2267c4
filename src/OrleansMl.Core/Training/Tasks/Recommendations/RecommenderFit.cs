namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>What training found besides the counts. An update keeps it, apart from the rows and the time that it has reached.</summary>
public sealed record RecommenderFit
{
    /// <summary>The weight of each term of an item's score.</summary>
    public required IReadOnlyList<double> Weights { get; init; }

    /// <summary>Whether a list includes the user's own items, unless the request says otherwise.</summary>
    public required bool Repeats { get; init; }

    /// <summary>
    /// Whether an event without interest rejects its item, as a low rating does, or has no effect, as a view before a purchase. If it is
    /// null, such an event rejects its item unless <see cref="Repeats"/> is set.
    /// </summary>
    public bool? HasRejections { get; init; }

    /// <summary>The half-life of recent popularity, in the unit of the time column; 0 if the events have no order.</summary>
    public required double HalfLife { get; init; }

    /// <summary>The time to which popularity has decayed.</summary>
    public required double Now { get; init; }

    /// <summary>The dataset's rows that were counted.</summary>
    public required long Rows { get; init; }

    /// <summary>The dataset's rows when the weights were fitted.</summary>
    public required long FittedRows { get; init; }

    /// <summary>The dataset's latest erasure before the rows were counted.</summary>
    public DateTimeOffset? ErasedAt { get; init; }
}
