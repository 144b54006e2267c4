using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// The one path from a table's rows to a model's inputs, for files, datasets, batch jobs and comparisons: it joins the features and
/// matches columns to inputs by name. Not thread-safe.
/// </summary>
public sealed class RowInputs : IDisposable
{
    // For each input, its place among the table's own columns, or the complement of its place among the features.
    private readonly int[] _places;
    private readonly int _ownColumns;
    private readonly DatasetColumn[] _kept;

    /// <summary>Matches each input to a column of the table or of the join.</summary>
    /// <param name="signature">The model's inputs and outputs.</param>
    /// <param name="source">The table.</param>
    /// <param name="join">The join, which this object then owns; null: the model uses no feature view.</param>
    /// <exception cref="InvalidInputException">A column is missing or has a type that its input cannot take.</exception>
    public RowInputs(ModelSignature signature, RowSource source, IFeatureJoin? join = null)
    {
        ArgumentNullException.ThrowIfNull(source);
        Signature = signature;
        Source = source;
        Join = join;

        var features = (join?.Features ?? []).Index().ToDictionary(f => f.Item.Name, f => f.Index);
        Mapping = DatasetInputs.Of(
            signature,
            source with
            {
                Schema =
                [
                    .. source.Schema.Where(column => !features.ContainsKey(column.Name)),
                    .. join?.Features ?? [],
                ],
            },
            (input, column) =>
                features.ContainsKey(column.Name) ? column : source.ReadFor(input, column)
        );

        List<DatasetColumn> own = [];
        _places = new int[Mapping.Columns.Count];
        foreach (var (i, column) in Mapping.Columns.Index())
        {
            var isFeature = features.TryGetValue(column.Name, out var place);
            _places[i] = isFeature ? ~place : own.Count;
            if (!isFeature)
                own.Add(AsStored(column));
        }
        _ownColumns = own.Count;
        _kept =
        [
            .. source
                .Schema.Where(column =>
                    source.Kept.Contains(column.Name) && column.Shape.Count == 0
                )
                .Select(column =>
                    source.IsFile ? column with { Kind = ColumnKind.Text, TruthWords = [] } : column
                ),
        ];
        Columns = [.. own, .. join?.Read ?? [], .. _kept];
    }

    /// <summary>The model's inputs and outputs.</summary>
    public ModelSignature Signature { get; }

    public RowSource Source { get; }

    /// <summary>The join; null: the model uses no feature view.</summary>
    public IFeatureJoin? Join { get; }

    /// <summary>The column of each input, after the join.</summary>
    public DatasetInputs Mapping { get; }

    /// <summary>The table's columns to read. One may be listed twice, with different types.</summary>
    public IReadOnlyList<DatasetColumn> Columns { get; }

    /// <summary>The lineage names of the views and tables that results depend on; null: the model uses no feature view.</summary>
    public IReadOnlyList<string>? FeatureSources => Join?.Sources;

    /// <summary>The most rows to join at once.</summary>
    public int MaxJoinedRows => Join?.MaxRows ?? int.MaxValue;

    /// <summary>Joins a batch with its features.</summary>
    /// <param name="columns">The values of <see cref="Columns"/>; further columns may follow.</param>
    /// <param name="rows">The number of rows.</param>
    public async Task<InputBatch> JoinAsync(
        IReadOnlyList<ColumnBatch> columns,
        int rows,
        CancellationToken cancellationToken
    )
    {
        if (Source.Protection is { } protection)
            columns =
            [
                .. Columns.Zip(columns, (column, values) => protection.Apply(column, values, rows)),
            ];

        (DatasetColumn, ColumnBatch)[] kept =
        [
            .. _kept.Zip(columns.Skip(Columns.Count - _kept.Length)),
        ];
        if (Join is null)
            return new InputBatch(Mapping, columns, features: null) { Kept = kept };

        var features = await Join.JoinAsync(
            [.. columns.Skip(_ownColumns).Take(Join.Read.Count)],
            rows,
            cancellationToken
        );
        return new InputBatch(
            Mapping,
            Array.ConvertAll(_places, place =>
                place < 0 ? features.Columns[~place] : columns[place]
            ),
            features
        )
        {
            Kept = kept,
        };
    }

    /// <inheritdoc/>
    public void Dispose() => Join?.Dispose();

    // A protected column becomes text only after it was read.
    private DatasetColumn AsStored(DatasetColumn column) =>
        !Source.IsFile && Source.Protection?.Protects(column.Name) is true
            ? Source.Schema.First(stored => stored.Name == column.Name)
            : column;
}
