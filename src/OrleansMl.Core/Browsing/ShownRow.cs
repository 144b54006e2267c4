namespace OrleansMl.Core.Browsing;

/// <summary>A row of a dataset version, prepared for display.</summary>
/// <param name="Position">The row's position in the version, from 0.</param>
/// <param name="Split">The name of its split.</param>
/// <param name="Cells">One cell per requested column.</param>
public sealed record ShownRow(long Position, string Split, IReadOnlyList<ShownCell> Cells);
