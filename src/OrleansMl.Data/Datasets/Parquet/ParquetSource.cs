using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Data.Datasets.Images;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>
/// Rows of Parquet files with the same columns, for an import. Types are taken at their word until a value contradicts them: then
/// <see cref="ReadAgainException"/> has the import begin anew, with all values looked at first.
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

    /// <summary>Looks at the files.</summary>
    /// <param name="request">What to import.</param>
    /// <param name="options">The limits.</param>
    /// <param name="isWhole">Whether to look at all values first.</param>
    public ParquetSource(DatasetImportRequest request, DataOptions options, bool isWhole)
    {
        _files = request.Files;
        _options = options;
        _personalData = request.PersonalData;
        _splits = [.. _files.Select(f => GivenSplit.OfFile(f.Name, request.Splits))];
        _lengths = [.. _files.Select(f => new FileInfo(f.Path).Length)];
        _plan = new ParquetPlan(request, options, isWhole);
        IsWhole = isWhole;
    }

    public IReadOnlyList<DatasetColumn> Schema => _plan.Schema;

    public bool GivesTest => _splits.Contains(DatasetSplits.Test);

    public long BytesTotal => _lengths.Sum();

    public long BytesRead { get; private set; }

    public IReadOnlyList<string> Reading =>
        [
            .. _plan.Notes,
            .. _odd.Select(o =>
                $"'{o.Key}': {o.Value.Values} values such as {o.Value.First} are treated as missing"
            ),
        ];

    /// <summary>Receives the embedded images, except those of dropped columns.</summary>
    public ImageCollector? Images { get; init; }

    private bool IsWhole { get; }

    public IEnumerable<SourceBatch> ReadBatches(CancellationToken cancellationToken)
    {
        var buffer = new TableBuffer(Schema, TableBuffer.CapacityFor(Schema, _options));
        for (var f = 0; f < _files.Count; f++)
        {
            var bytesBefore = _lengths.Take(f).Sum();
            using var file = new ParquetFile(_files[f], _options);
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
                // Columns lie apart in the file: the share of the rows stands for the share of the bytes.
                BytesRead =
                    bytesBefore + (long)(_lengths[f] * ((double)reader.RowsRead / reader.Rows));
                yield return new SourceBatch(rows, buffer.Columns, _splits[f]) { File = file.Name };
            }
            foreach (var (column, values, first) in reader.Odd)
                _odd[column] = _odd.TryGetValue(column, out var before)
                    ? (before.Values + values, before.First)
                    : (values, first);
        }
    }

    public void Dispose() { }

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
