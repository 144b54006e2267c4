using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Erasure.Links;

namespace OrleansMl.Core.Erasure;

/// <summary>Removes the rows of erased entities from batches, and redacts their values in the other rows. Not thread-safe.</summary>
public sealed class RowEraser(ErasedValues values, IReadOnlyList<DatasetColumn> schema) : IRowFilter
{
    private const double SmallestDistinctiveNumber = 1e5;

    private readonly string[] _names = [.. schema.Select(column => column.Name)];

    /// <inheritdoc/>
    public long RemovedRows { get; private set; }

    /// <inheritdoc/>
    public long RedactedCells { get; private set; }

    /// <summary>The columns in which a value was found.</summary>
    public ISet<string> Columns { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>Returns whether a column's type can hold an identifier.</summary>
    public static bool IsSearchable(DatasetColumn column) =>
        column.Kind is not (ColumnKind.Image or ColumnKind.Vector or ColumnKind.Tensor);

    /// <summary>Marks the rows that belong to an erased entity.</summary>
    public bool[] FindRows(DatasetBatch batch)
    {
        var found = new bool[batch.Rows];
        foreach (
            var (column, cells) in schema.Zip(batch.Columns).Where(pair => IsSearchable(pair.First))
        )
        {
            var checksAll = values.Names(column.Name) || cells.Texts is not null;
            for (var row = 0; row < batch.Rows; row++)
            {
                if (
                    (checksAll || IsLongInteger(column, cells, row))
                    && values.Identifies(
                        RowId.TextOf(column, cells, row),
                        column.Name,
                        _names,
                        column.Kind
                    )
                )
                {
                    found[row] = true;
                    Columns.Add(column.Name);
                }
            }
        }
        return found;
    }

    /// <summary>Returns whose each row is.</summary>
    public RowOwner[] FindOwners(DatasetBatch batch)
    {
        var named = schema
            .Zip(batch.Columns)
            .Where(pair => IsSearchable(pair.First) && values.Names(pair.First.Name))
            .ToList();
        return
        [
            .. FindRows(batch)
                .Select(
                    (isErased, row) =>
                        isErased ? RowOwner.Erased
                        : named.TrueForAll(pair =>
                            string.IsNullOrWhiteSpace(RowId.TextOf(pair.First, pair.Second, row))
                        )
                            ? RowOwner.Unknown
                        : RowOwner.Other
                ),
        ];
    }

    /// <inheritdoc/>
    public DatasetBatch Apply(DatasetBatch batch, Func<int, bool>? alsoRemoves = null)
    {
        var removed = FindRows(batch);
        var kept =
            alsoRemoves is null && !removed.Contains(true)
                ? batch
                : BatchRows.Where(batch, schema, row =>
                    !removed[row] && alsoRemoves?.Invoke(row) != true
                );
        RemovedRows += batch.Rows - kept.Rows;

        foreach (
            var (column, cells) in schema
                .Zip(kept.Columns)
                .Where(pair => pair.First.Kind is ColumnKind.Text)
        )
            Redact(column.Name, cells.Texts.AsSpan(0, kept.Rows));

        // Each row also records the name of its source file.
        string?[] file = [kept.File];
        Redact(DatasetSplits.FileColumnName, file);
        return kept with { File = file[0] };
    }

    private void Redact(string column, Span<string?> cells)
    {
        foreach (ref var cell in cells)
        {
            var redacted = cell is null ? null : values.Redact(cell, column);
            if (ReferenceEquals(redacted, cell))
                continue;

            cell = redacted;
            RedactedCells++;
            Columns.Add(column);
        }
    }

    private static bool IsLongInteger(DatasetColumn column, ColumnBatch cells, int row) =>
        column.Kind switch
        {
            ColumnKind.Integer => cells.Integers![row] >= SmallestDistinctiveNumber,
            ColumnKind.Number => cells.Numbers![row] >= SmallestDistinctiveNumber,
            _ => false,
        };
}
