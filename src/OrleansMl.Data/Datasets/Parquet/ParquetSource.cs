using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Tables;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>
/// Imports Parquet files that share a schema. Declared types are trusted until a value contradicts them; <see cref="ReadAgainException"/> then
/// restarts the import with a full scan.
/// </summary>
internal sealed class ParquetSource : IRowSource
{
    private readonly IReadOnlyList<DatasetSourceFile> _files;
    private readonly DataOptions _options;
    private readonly byte?[] _splits;
    private readonly long[] _lengths;
    private readonly ParquetPlan _plan;
    private readonly PersonalDataPlan _personalData;
    private readonly Dictionary<string, (long Values, string First)> _odd = [];
    private readonly Dictionary<string, string> _roundedLists = [];

    /// <param name="isWhole">Whether to scan all values first.</param>
    public ParquetSource(DatasetImportRequest request, DataOptions options, bool isWhole)
    {
        // The schema of a file without rows is only its writer's guess.
        _files = request.Files is [_]
            ? request.Files
            : [.. request.Files.Where(HasRows).DefaultIfEmpty(request.Files[0])];
        _options = options;
        _personalData = request.PersonalData;
        _splits = [.. _files.Select(f => GivenSplit.OfFile(f.Name, request.Splits))];
        _lengths = [.. _files.Select(f => new FileInfo(f.Path).Length)];
        _plan = new ParquetPlan(request with { Files = _files }, options, isWhole);
        IsWhole = isWhole;
    }

    public IReadOnlyList<DatasetColumn> Schema => _plan.Schema;

    public bool ProvidesTestSplit => _splits.Contains(DatasetSplits.Test);

    public long BytesTotal => _lengths.Sum();

    public long BytesRead { get; private set; }

    public IReadOnlyList<string> Reading =>
        [
            .. _plan.Notes,
            .. _odd.Select(o =>
                Invariant(
                    $"'{o.Key}': {o.Value.Values} values such as {o.Value.First} are treated as missing"
                )
            ),
            .. _roundedLists.Select(first =>
                $"warning: the lists in '{first.Key}' have integers that were rounded (first in {first.Value}), because vectors are stored as 32-bit floats, which skip integers beyond 16,777,216; if they are IDs, import them as integers into a column of the type tensor"
            ),
        ];

    /// <summary>Receives the embedded images, except those of dropped columns.</summary>
    public ImageCollector? Images { get; init; }

    public IReadOnlyCollection<string> SkippedColumns => _plan.SkippedColumns;

    public string Decisions => "";

    private bool IsWhole { get; }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var buffer = new TableBuffer(Schema, TableBuffer.CapacityFor(Schema, _options));
        for (var f = 0; f < _files.Count; f++)
        {
            var bytesBefore = _lengths.Take(f).Sum();
            using var file = new ParquetFile(_files[f], _options);
            if (file.Rows == 0)
                continue;

            using var reader = new ParquetBatchReader(file, _plan.Match(file), buffer, _options)
            {
                ImagesOf = column => _personalData.Protects(column) ? null : Images,
            };
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var rows = Read(reader);
                if (rows == 0)
                    break;
                // The file is columnar, so estimate the bytes read from the fraction of rows.
                BytesRead =
                    bytesBefore + (long)(_lengths[f] * ((double)reader.RowsRead / reader.Rows));
                yield return new SourceBatch(rows, buffer.Columns, _splits[f]) { File = file.Name };
            }
            foreach (var (column, row) in reader.RoundedLists)
                _roundedLists.TryAdd(column, Invariant($"{file.Name}, row {row}"));
            foreach (var (column, values, first) in reader.Odd)
                _odd[column] = _odd.TryGetValue(column, out var before)
                    ? (before.Values + values, before.First)
                    : (values, first);
        }
    }

    public void Dispose() { }

    private static bool HasRows(DatasetSourceFile file) => ParquetLibrary.CountRows(file) != 0;

    private int Read(ParquetBatchReader reader)
    {
        try
        {
            return reader.Read();
        }
        catch (UnreadColumnException e) when (!IsWhole)
        {
            throw new ReadAgainException(e.Message, e);
        }
    }
}
