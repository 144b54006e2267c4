using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Validation;

/// <summary>Counts rows that break a bound, and keeps the first few.</summary>
internal sealed class RowExamples
{
    private const int MaxExamples = 5;
    private const int MaxLength = 60;
    private readonly List<string> _examples = [];

    public long Count { get; private set; }

    /// <summary>Whether more examples are needed.</summary>
    public bool IsWanted => _examples.Count < MaxExamples;

    public IReadOnlyList<string> Examples => _examples;

    /// <summary>Counts a row, formatting it only if it is kept as an example.</summary>
    /// <param name="value">The offending value; null if the location suffices.</param>
    public void Add(DatasetBatch batch, int row, string? value)
    {
        Count++;
        if (!IsWanted)
            return;
        if (Show(batch, row, value) is { } example)
            _examples.Add(example);
    }

    /// <summary>Formats a row's location and value; null if neither is known.</summary>
    public static string? Show(DatasetBatch batch, int row, string? value) =>
        Show(PlaceOf(batch, row), value);

    /// <summary>A row's file and line; null where they aren't known.</summary>
    public static string? PlaceOf(DatasetBatch batch, int row) =>
        batch.Lines?[row] is > 0 and var line
            ? $"{(batch.File is null ? "" : $"{batch.File}, ")}line {line}"
            : null;

    /// <summary>Formats a value with its location.</summary>
    public static string? Show(string? place, string? value)
    {
        var shown = value is { Length: > MaxLength } ? $"{value[..MaxLength]}…" : value;
        return shown is null || place is null ? shown ?? place : $"{shown} ({place})";
    }
}
