namespace OrleansMl.Console.Charts;

/// <summary>An item with one value per axis: a line of a parallel coordinates chart, or a point of a scatter plot.</summary>
/// <param name="Name">The item's name.</param>
/// <param name="Values">One value per axis; an empty string is a missing value.</param>
/// <param name="IsBest">Whether it is highlighted.</param>
public sealed record ParallelLine(string Name, IReadOnlyList<string> Values, bool IsBest)
{
    /// <summary>The number that selects its own color and dashes; null draws it by <see cref="IsBest"/>.</summary>
    public int? Style { get; init; }

    /// <summary>The item's page, if it has one.</summary>
    public string? Href { get; init; }

    internal string CssClass =>
        (Style, IsBest) switch
        {
            ({ } style, _) => ChartDrawing.ClassOf(style),
            (_, true) => "s0",
            _ => "rest",
        };
}
