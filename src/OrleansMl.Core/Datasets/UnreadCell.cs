using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A cell that could not be parsed as the requested kind. Only its row fails, not the file.</summary>
/// <param name="Row">The row in its batch, from 0.</param>
/// <param name="Text">The cell's text, truncated.</param>
/// <param name="Expected">The asked kind.</param>
public sealed record UnreadCell(int Row, string Column, string Text, ColumnKind Expected);
