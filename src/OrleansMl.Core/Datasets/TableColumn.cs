using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A column to read from a file.</summary>
/// <param name="Name">The column's name in the file.</param>
/// <param name="Kind">The kind to parse: Number, Integer, Boolean, Text or Date. Null returns raw text in <see cref="ColumnBatch.Texts"/>, never missing.</param>
public sealed record TableColumn(string Name, ColumnKind? Kind);
