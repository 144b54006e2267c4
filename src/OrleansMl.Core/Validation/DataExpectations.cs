using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Validation;

/// <summary>The expectations for a dataset's new rows.</summary>
public sealed record DataExpectations
{
    /// <summary>Per-column expectations.</summary>
    [Key("Expectations for each column.", Unset = "the same as in earlier rows")]
    [Count(1, 2_000, Keys = "column names")]
    public IReadOnlyDictionary<string, ColumnExpectation> Columns { get; init; } =
        new Dictionary<string, ColumnExpectation>();

    /// <summary>SQL conditions that every row must satisfy.</summary>
    [Key(
        "SQL conditions that every row must satisfy, such as delivered >= ordered. If a missing value makes the result of a condition NULL, the row passes.",
        Unset = "none"
    )]
    [Text("a SQL condition", 1_000)]
    [Count(1, 100)]
    public IReadOnlyList<string> Conditions { get; init; } = [];

    /// <summary>The minimum number of new rows.</summary>
    [Key("The minimum number of new rows.", Name = "min_rows")]
    [Range(0, 1e15)]
    public long LeastRows { get; init; }

    /// <summary>The limits on distribution drift.</summary>
    [Key(
        "Limits on how far each column's distribution may drift between the earlier rows and the new rows. Significant drift beyond a limit that you set blocks the data, even if it looks natural. Drift beyond a default limit blocks only if the data is static or the change looks like a known data error."
    )]
    public DistanceLimits Distances { get; init; } = new();

    /// <summary>Kinds of anomalies that always block.</summary>
    [Key(
        "Kinds of anomalies that always block the data, even when they look like normal drift.",
        Unset = "none"
    )]
    [Count(0, 12)]
    public IReadOnlyList<AnomalyKind> Block { get; init; } = [];

    /// <summary>Kinds of anomalies that are only warnings.</summary>
    [Key(
        "Kinds of anomalies that produce a warning instead of blocking the data. If a kind is also listed under 'block', it blocks the data."
    )]
    [Count(0, 12)]
    public IReadOnlyList<AnomalyKind> Warn { get; init; } = [AnomalyKind.NewColumn];

    /// <summary>Applies <see cref="Block"/> and <see cref="Warn"/> to an anomaly.</summary>
    internal DataAnomaly WithSeverity(DataAnomaly anomaly) =>
        anomaly with
        {
            Blocks =
                Block.Contains(anomaly.Kind) || (anomaly.Blocks && !Warn.Contains(anomaly.Kind)),
        };

    public static bool TryParse(
        string text,
        [NotNullWhen(true)] out DataExpectations? expectations,
        out IReadOnlyList<DocumentError> errors
    ) =>
        Document.TryRead(
            text,
            new DocumentLimits(),
            (DataExpectations read, DocumentParseContext _) => read,
            out expectations,
            out errors
        );
}
