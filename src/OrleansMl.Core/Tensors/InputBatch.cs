using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Tensors;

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
    )
    {
        _mapping = mapping;
        _columns = columns;
        _features = features;
    }

    /// <summary>The values of each column of the mapping.</summary>
    internal IReadOnlyList<ColumnBatch> Columns => _columns;

    /// <summary>The values of the table's <see cref="RowSource.Kept"/> columns.</summary>
    internal IReadOnlyList<(DatasetColumn Column, ColumnBatch Values)> Kept { get; init; } = [];

    private IImageFiles? Images { get; init; }

    /// <summary>Returns the batch with the files to which its image columns refer.</summary>
    public InputBatch WithImages(IImageFiles? images) =>
        new(_mapping, _columns, _features) { Images = images, Kept = Kept };

    /// <summary>Splits rows into the parts for one call of the model each. Read one part at a time, because image files are large.</summary>
    public IEnumerable<int[]> Split(int[] rows, int maxRows) =>
        _mapping.Split(_columns, rows, maxRows, Images);

    /// <summary>Converts rows like <see cref="Read"/>, but reads image files outside the thread pool.</summary>
    public Task<InputRows> ReadAsync(int[] rows, CancellationToken cancellationToken)
    {
        return _mapping.ReadsImageFiles
            ? DedicatedThread.RunAsync(ReadRows, cancellationToken)
            : Task.FromResult(ReadRows());

        InputRows ReadRows() => Read(rows);
    }

    /// <summary>Converts some rows, given by their positions in the batch, to tensors.</summary>
    public InputRows Read(int[] rows)
    {
        var read = _mapping.Read(_columns, rows, Images);
        if (_features is null && Kept.Count == 0)
            return read;

        var kept = Kept.Select(each =>
            LookupKeys.ToTensor(
                each.Column.Name + LookupKeys.Suffix,
                Array.ConvertAll(read.Rows, row => CategoryText.Of(each.Column, each.Values, row))
            )
        );
        return read with
        {
            Keys =
            [
                .. (_features?.KeysOf(read.Rows) ?? []).UnionBy(kept, tensor =>
                    LookupKeys.ColumnOf(tensor.Name)
                ),
            ],
        };
    }

    /// <summary>Describes how some rows got their features; null if the model uses no feature view.</summary>
    public FeatureJoinSummary? Summarize(int[] rows) => _features?.Summarize(rows);
}
