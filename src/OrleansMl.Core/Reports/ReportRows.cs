using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports;

/// <summary>Labeled rows in memory, by column, with their raw values. They can be part of a request to a worker. Treat the arrays as immutable.</summary>
public sealed record ReportRows
{
    /// <summary>No rows and no columns.</summary>
    public static ReportRows Empty { get; } =
        new()
        {
            Schema = [],
            Columns = [],
            Targets = [],
            RowNumbers = [],
        };

    /// <summary>The columns: first <see cref="ReportContext.Features"/> in their order, then the label and any others.</summary>
    public required IReadOnlyList<DatasetColumn> Schema { get; init; }

    /// <summary>The values of each column of <see cref="Schema"/>.</summary>
    public required IReadOnlyList<ColumnBatch> Columns { get; init; }

    /// <summary>Each row's ground truth: an index into <see cref="ReportContext.Classes"/>, or the number of a regression. Never missing.</summary>
    public required double[] Targets { get; init; }

    /// <summary>Each row's position in its dataset version, from 0.</summary>
    public required long[] RowNumbers { get; init; }

    /// <summary>The number of rows.</summary>
    [JsonIgnore]
    public int Count => Targets.Length;

    /// <summary>Returns the position of a column; -1 if there is none of that name.</summary>
    public int IndexOf(string column) =>
        Enumerable.Range(0, Schema.Count).FirstOrDefault(i => Schema[i].Name == column, -1);

    /// <summary>Copies some rows, given by their positions, which may repeat.</summary>
    public ReportRows Take(int[] rows) =>
        this with
        {
            Columns = [.. Columns.Select((column, i) => ColumnRows.Take(column, Schema[i], rows))],
            Targets = ColumnRows.Take(Targets, 1, rows),
            RowNumbers = ColumnRows.Take(RowNumbers, 1, rows),
        };

    /// <summary>Draws at most <paramref name="count"/> rows without replacement, keeping their order.</summary>
    public ReportRows Sample(int count, long seed)
    {
        if (count >= Count)
            return this;

        var random = new SplitMix64((ulong)seed);
        var chosen = new List<int>(count);
        for (var row = 0; chosen.Count < count; row++)
        {
            if (random.NextBelow(Count - row) < count - chosen.Count)
                chosen.Add(row);
        }
        return Take([.. chosen]);
    }

    /// <summary>Returns the same rows with other values in one column.</summary>
    public ReportRows With(int column, ColumnBatch values) =>
        this with
        {
            Columns = [.. Columns.Select((old, i) => i == column ? values : old)],
        };

    /// <summary>Keeps only the first columns. With the number of features, this makes later copies cheaper.</summary>
    public ReportRows FirstColumns(int count) =>
        this with
        {
            Schema = [.. Schema.Take(count)],
            Columns = [.. Columns.Take(count)],
        };

    /// <summary>Concatenates one or more sets of rows that have the same columns.</summary>
    public static ReportRows Concat(IReadOnlyList<ReportRows> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        return parts[0] with
        {
            Columns =
            [
                .. parts[0]
                    .Columns.Select(
                        (_, i) => ColumnBatch.Join([.. parts.Select(part => part.Columns[i])])
                    ),
            ],
            Targets = [.. parts.SelectMany(part => part.Targets)],
            RowNumbers = [.. parts.SelectMany(part => part.RowNumbers)],
        };
    }
}
