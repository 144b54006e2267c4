using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Data.Datasets.Parts;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Computes the hash that decides a row's split while it is read: that of its key, or else that of its values.</summary>
internal sealed class SplitHashes
{
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly CountedRows _rows;
    private readonly SplitPolicy _policy;
    private readonly RepeatHandling _handling;
    private readonly int _key;
    private readonly int _parentVersion;
    private CountedRows? _withoutIds;
    private bool _hasRows;

    public SplitHashes(
        DatasetImportRequest request,
        IReadOnlyList<DatasetColumn> sourceSchema,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        _schema = schema;
        _rows = new CountedRows(schema, [.. Enumerable.Range(0, schema.Count)]);
        _parentVersion = request.AppendTo?.Id.Version ?? 0;
        List<string> names = [.. sourceSchema.Select(column => column.Name)];
        _policy = request.Splits with { Key = ChooseKey(request, names) };
        _key = names.FindIndex(name => name == _policy.Key);

        var hasImages = schema.Any(column =>
            column.Kind is ColumnKind.Image or ColumnKind.ImageFile
        );
        _handling = request.Repeats;
        if (hasImages || _policy is { Validation: 0, Test: 0 })
            _handling = RepeatHandling.KeepTogether;
        else if (_policy.Key is not (null or SplitPolicy.TransientKey))
            _handling = RepeatHandling.Spread;
    }

    /// <summary>For a part of an import, receives the hashes that would be counted.</summary>
    public BinaryWriter? Log { get; init; }

    /// <inheritdoc cref="Core.Datasets.Parts.ImportedPart.ColumnsWithoutIds"/>
    public IReadOnlyList<int>? ColumnsWithoutIds => _withoutIds?.Ordinals;

    /// <summary>The policy that describes the rows so far.</summary>
    public SplitPolicy Policy =>
        _handling is RepeatHandling.Spread && _rows.Counts is { IsExact: false, HasRepeats: true }
            ? _policy with
            {
                SpreadsRepeats = true,
            }
            : _policy;

    /// <summary>The counts for <see cref="RepeatSpreader"/>; null if the splits are final.</summary>
    public CountedRows? Counts =>
        _handling switch
        {
            not RepeatHandling.Analyze => null,
            _ when _rows.Counts.HasRepeats => _rows,
            _ => _withoutIds ?? _rows,
        };

    /// <param name="columns">The batch's columns in dataset schema order.</param>
    public ulong Next(SourceBatch batch, ColumnBatch[] columns, int row)
    {
        var key = _key < 0 ? null : SplitKeys.GroupOf(batch.Columns[_key], row);
        if (key is not null && _handling is not RepeatHandling.Analyze)
            return key.Value;

        var hash = _rows.Hash(columns, row);
        if (_handling is RepeatHandling.KeepTogether)
            return hash;

        if (_handling is RepeatHandling.Spread)
            return Log is null
                ? OccurrenceHashes.Of(hash, _parentVersion, _rows.Counts.Add(hash))
                : throw new NotDivisibleException(
                    "The split of a row without a key depends on the earlier rows."
                );

        // An append cannot follow existing rows that were split by their IDs.
        if (!_hasRows && _parentVersion == 0)
            _withoutIds = CountedRows.WithoutIds(_schema, columns, batch.Rows);
        _hasRows = true;

        Count(_rows, hash);
        if (_withoutIds is not null)
            Count(_withoutIds, _withoutIds.Hash(columns, row));
        return key ?? hash;
    }

    private void Count(CountedRows rows, ulong hash)
    {
        if (Log is null)
            rows.AddLater(hash);
        else
            Log.Write(hash);
    }

    private static string? ChooseKey(DatasetImportRequest request, List<string> columns)
    {
        if (request.Splits.Key is not (null or SplitPolicy.TransientKey))
            return request.Splits.Key;
        return columns.Contains(SplitPolicy.TransientKey) ? SplitPolicy.TransientKey : null;
    }
}
