using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Benchmarks.Overhead;

/// <summary>
/// A table of any size that is generated while it is read. All rows of one class come before those of the other, which is the worst case
/// for a shuffle buffer. Of every ten rows, one is for validation and one for the test.
/// </summary>
internal sealed class SortedTable : IDatasetReader
{
    /// <summary>The bytes that a row takes in training.</summary>
    public const int RowBytes = (Inputs + 1) * sizeof(float);

    private const int Inputs = 100;
    private const int BatchRows = 8_000;
    private const string Label = "label";

    /// <summary>The distance of each input's class means from 0; the best possible accuracy is about 0.84.</summary>
    private const double Shift = 0.1;

    private readonly long _rows;
    private readonly double[] _noise = new double[1 << 18];

    public SortedTable(long rows)
    {
        _rows = rows / 10 * 10;
        var random = new SplitMix64(1);
        for (var i = 0; i < _noise.Length; i++)
            _noise[i] = (random.NextDouble() - 0.5) * Math.Sqrt(12);
    }

    public DatasetManifest Manifest =>
        new()
        {
            Id = new DatasetVersionId("sorted", 1),
            Schema =
            [
                .. Names.Select(name => new DatasetColumn
                {
                    Name = name,
                    Kind = ColumnKind.Number,
                }),
                new DatasetColumn { Name = Label, Kind = ColumnKind.Boolean },
            ],
            Shards =
            [
                new DatasetShard
                {
                    Artifact = ArtifactId.Of("sorted"u8),
                    Rows = _rows,
                    Bytes = _rows * RowBytes,
                    SinceVersion = 1,
                },
            ],
            Splits = new SplitPolicy(),
            Statistics =
            [
                Statistics("train", _rows / 10 * 8),
                Statistics("validation", _rows / 10),
                Statistics("test", _rows / 10),
            ],
            Rows = _rows,
            Bytes = _rows * RowBytes,
        };

    private static IEnumerable<string> Names => Enumerable.Range(0, Inputs).Select(i => $"x{i}");

    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    )
    {
        var names = Names.ToList();
        for (var first = 0L; first < _rows; first += BatchRows)
        {
            var (start, count) = (first, (int)Math.Min(BatchRows, _rows - first));
            bool[] labels = [.. Enumerable.Range(0, count).Select(row => start + row >= _rows / 2)];
            yield return new DatasetBatch(
                count,
                [.. Enumerable.Range(0, count).Select(row => (byte)Math.Max(0, (row % 10) - 7))],
                [
                    .. columns.Select(column =>
                        column == Label
                            ? new ColumnBatch { Booleans = labels }
                            : new ColumnBatch
                            {
                                Numbers = Generate(start + names.IndexOf(column), labels),
                            }
                    ),
                ]
            );
        }
    }

    private double[] Generate(long seed, bool[] labels)
    {
        var offset = (int)new SplitMix64((ulong)seed).NextBelow(_noise.Length - BatchRows);
        var values = new double[labels.Length];
        for (var row = 0; row < values.Length; row++)
            values[row] = _noise[offset + row] + (labels[row] ? Shift : -Shift);
        return values;
    }

    private static SplitStatistics Statistics(string split, long rows) =>
        new()
        {
            Split = split,
            Rows = rows,
            Columns =
            [
                .. Names.Select(name => new ColumnStatistics
                {
                    Column = name,
                    Count = rows,
                    Minimum = -2,
                    Maximum = 2,
                    Mean = 0,
                    StandardDeviation = 1,
                }),
                new ColumnStatistics
                {
                    Column = Label,
                    Count = rows,
                    Mean = 0.5,
                    Values =
                    [
                        new ValueCount { Value = "false", Count = rows / 2 },
                        new ValueCount { Value = "true", Count = rows - (rows / 2) },
                    ],
                },
            ],
        };
}
