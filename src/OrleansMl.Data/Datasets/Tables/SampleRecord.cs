namespace OrleansMl.Data.Datasets.Tables;

/// <summary>One of a file's first records.</summary>
/// <param name="Line">The one-based line number.</param>
internal sealed record SampleRecord(long Line, string[] Cells)
{
    /// <summary>The number of non-empty cells.</summary>
    public int Filled { get; } = Cells.Count(c => c.Length > 0);

    public string this[int cell] => cell < Cells.Length ? Cells[cell] : "";
}
