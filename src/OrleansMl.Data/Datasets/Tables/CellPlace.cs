namespace OrleansMl.Data.Datasets.Tables;

/// <summary>A cell cited in an error message.</summary>
/// <param name="Line">The line of its record.</param>
/// <param name="Text">The cell's text, truncated.</param>
internal sealed record CellPlace(string File, long Line, string Text)
{
    private const int LongestShown = 60;

    public static CellPlace Of(TableFile file, ReadOnlySpan<char> cell) =>
        new(file.Name, file.Line, Shorten(cell));

    public static string Shorten(ReadOnlySpan<char> cell) =>
        cell.Length <= LongestShown ? cell.ToString() : $"{cell[..LongestShown]}…";
}
