namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Selects stored predictions. Times are in Unix milliseconds, and an outcome without an arrival has the arrival 0.</summary>
internal sealed record RowFilter(RowKind Kind)
{
    public long From { get; init; } = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();

    /// <summary>Exclusive.</summary>
    public long Before { get; init; } = long.MaxValue;

    /// <summary>Requires the kind <see cref="RowKind.Arrived"/>.</summary>
    public long? KnownAfter { get; init; }

    public long? KnownBy { get; init; }

    public int? Version { get; init; }

    public bool LacksKey { get; init; }

    /// <summary>The parameters of its conditions in SQL.</summary>
    public (string, object?)[] Parameters =>
        [
            ("begin", From),
            ("before", Before),
            ("after", KnownAfter ?? 0),
            ("known", KnownBy ?? 0),
            ("version", (long)(Version ?? 0)),
        ];

    public bool Includes(PredictionRecord row) =>
        Kind.Includes(row.State)
        && row.Request.At >= From
        && row.Request.At < Before
        && (KnownAfter is null || row.State.KnownAt > KnownAfter)
        && (KnownBy is null || (row.State.KnownAt ?? 0) <= KnownBy)
        && (Version is null || row.Request.Version == Version)
        && (!LacksKey || row.KeyHash == 0);
}
