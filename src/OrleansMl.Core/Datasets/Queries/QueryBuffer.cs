namespace OrleansMl.Core.Datasets.Queries;

/// <summary>The arrays for one batch. A batch ends at <paramref name="MaxRows"/>, or when its strings reach <paramref name="MaxBytes"/>.</summary>
public sealed record QueryBuffer(
    IReadOnlyList<ColumnBatch> Columns,
    int MaxRows,
    long MaxBytes,
    int MaxTextLength
);
