using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Serving.Rows;

/// <summary>A batch of rows with a column for each of a model's inputs, features included.</summary>
public sealed class InputBatch
{
    private readonly DatasetInputs _mapping;
    private readonly IReadOnlyList<ColumnBatch> _columns;
    private readonly JoinedFeatures? _features;

    internal InputBatch(
        DatasetInputs mapping,
        IReadOnlyList<ColumnBatch> columns,
        JoinedFeatures? features
    ) => (_mapping, _columns, _features) = (mapping, columns, features);

    /// <summary>The values of each column of the mapping.</summary>
    internal IReadOnlyList<ColumnBatch> Columns => _columns;

    /// <summary>Converts some rows, given by their positions in the batch, to tensors.</summary>
    public InputRows Read(int[] rows) => _mapping.Read(_columns, rows);

    /// <summary>Describes how some rows got their features; null if the model uses no feature view.</summary>
    public FeatureJoinSummary? Summarize(int[] rows) => _features?.Summarize(rows);
}
