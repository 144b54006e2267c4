using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A cell that could not be read as the kind that was asked for. It costs its row, not the file.</summary>
/// <param name="Row">The row in its batch, from 0.</param>
/// <param name="Column">The column's name.</param>
/// <param name="Text">What stands there, shortened.</param>
/// <param name="Expected">The asked kind.</param>
public sealed record UnreadCell(int Row, string Column, string Text, ColumnKind Expected);
