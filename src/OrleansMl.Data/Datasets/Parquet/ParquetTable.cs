using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Reads a Parquet file outside an import, with column types chosen by the caller.</summary>
internal sealed class ParquetTable : IForeignTable
{
    private readonly DatasetSourceFile _file;
    private readonly DataOptions _limits;
    private readonly ParquetPlan _plan;

    public ParquetTable(DatasetSourceFile file, DataOptions limits)
    {
        _file = file;
        _limits = limits;
        _plan = new ParquetPlan(
            new DatasetImportRequest { Name = file.Name, Files = [file] },
            limits,
            isWhole: true
        );
        Names = [.. _plan.Schema.Where(IsReadable).Select(c => c.Name)];
    }

    public IReadOnlyList<string> Names { get; }

    public IEnumerable<string> Notes =>
        _plan.Notes.Concat(
            _plan
                .Schema.Where(c => !IsReadable(c))
                .Select(c =>
                    $"'{c.Name}' was skipped: it contains images, which are only read when the file is imported as a dataset"
                )
        );

    public RecordText Read()
    {
        var file = new ParquetFile(_file, _limits);
        return new ParquetText(
            file,
            [.. _plan.Match(file).Where(c => IsReadable(c.Column))],
            _limits
        );
    }

    private static bool IsReadable(DatasetColumn column) =>
        column.Kind is not (ColumnKind.Image or ColumnKind.ImageFile);
}
