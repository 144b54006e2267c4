using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Outcomes;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Selects the rows and columns that an export's options ask for.</summary>
internal sealed class ExportSelection
{
    private readonly IReadOnlyList<DatasetColumn> _stored;
    private readonly int[] _places;
    private readonly byte? _split;

    /// <exception cref="InvalidInputException">The options do not fit the dataset.</exception>
    public ExportSelection(DatasetManifest dataset, DatasetExportOptions options)
    {
        _stored = dataset.Schema;

        // A row's losses reveal its label, and whoever imported the file would train on them.
        if (OutcomeSource.FindColumns(dataset).Count > 0)
            dataset = dataset with
            {
                Schema = [.. _stored.Where(column => column.Name != OutcomeSource.ScoresColumn)],
            };
        Schema = dataset.Schema;
        var exported = Schema.Select(column => column.Name).ToHashSet();
        _places =
        [
            .. _stored
                .Index()
                .Where(each => exported.Contains(each.Item.Name))
                .Select(each => each.Index),
        ];
        _split = options.Split is { } name ? FindSplit(dataset, name) : null;

        var names =
            options.Format is DatasetExportFormat.Csv
                ? CheckCsvNames(dataset)
                : Schema.Select(column => column.Name).ToHashSet();

        if (options.SplitColumn is not { } added)
            return;
        if (string.IsNullOrWhiteSpace(added) || names.Contains(added))
            throw new InvalidInputException(
                $"split-column: {dataset.Id} already has a column named '{added}'. Choose another name."
            );
        Schema = [.. Schema, new DatasetColumn { Name = added, Kind = ColumnKind.Text }];
    }

    /// <summary>The columns of the exported file.</summary>
    public IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>Returns the exported part of a batch that has all stored columns.</summary>
    public (int Rows, IReadOnlyList<ColumnBatch> Columns) Select(DatasetBatch batch)
    {
        if (_split is { } split)
            batch = BatchRows.Where(batch, _stored, row => batch.Splits[row] == split);
        var columns = Array.ConvertAll(_places, place => batch.Columns[place]);
        if (Schema.Count == columns.Length)
            return (batch.Rows, columns);

        var names = Array.ConvertAll(batch.Splits, string? (each) => DatasetSplits.Names[each]);
        return (batch.Rows, [.. columns, new ColumnBatch { Texts = names }]);
    }

    /// <summary>Checks that CSV can hold every column, and returns the names in the header.</summary>
    private static HashSet<string> CheckCsvNames(DatasetManifest dataset)
    {
        HashSet<string> names = [];
        foreach (var column in dataset.Schema)
        {
            var fits =
                ColumnText.IsScalar(column.Kind)
                || column.Kind is ColumnKind.ImageFile or ColumnKind.Tensor
                || column
                    is { Kind: ColumnKind.Vector, Shape: [<= CsvExportWriter.MaxVectorLength] };
            if (!fits)
                throw new InvalidInputException(
                    Invariant(
                        $"{dataset.Id} cannot be exported as CSV: column '{column.Name}' is of type {DatasetSchemas.Describe(column)}, and CSV holds only single values and vectors of up to {CsvExportWriter.MaxVectorLength:N0} elements. Export it as Parquet."
                    )
                );

            foreach (var name in CsvExportWriter.NamesOf(column))
            {
                if (!names.Add(name))
                    throw new InvalidInputException(
                        $"{dataset.Id} cannot be exported as CSV: expanding its vectors into columns would create a second column named '{name}'. Export it as Parquet."
                    );
            }
        }
        return names;
    }

    private static byte FindSplit(DatasetManifest dataset, string name) =>
        DatasetSplits.TryParse(name, out var split)
        && dataset.Statistics.Any(known => known.Split == DatasetSplits.Names[split])
            ? split
            : throw new InvalidInputException(
                $"split: {dataset.Id} has no rows in a split named '{name}'. Choose one of these splits: {string.Join(", ", dataset.Statistics.Select(known => known.Split))}."
            );
}
