using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Benchmarks.Training;

/// <summary>Fashion-MNIST split into incremental dataset versions, each with its own test images.</summary>
internal sealed class GrowingFashion : IDatasetReader
{
    private const int TrainImages = 60_000;
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly byte[] _splits;
    private readonly ColumnBatch _images;
    private readonly ColumnBatch _labels;
    private readonly IReadOnlyList<int[]> _parts;

    private GrowingFashion(FashionMnist images, Func<int, long, int> partOf, int parts)
    {
        _schema = images.Manifest.Schema;
        var all = images.ReadShard("", _schema, ["image", "label"]).Single();
        _splits = [.. all.Splits];
        (_images, _labels) = (all.Columns[0], all.Columns[1]);
        _parts =
        [
            .. Enumerable
                .Range(0, parts)
                .Select(part =>
                    Enumerable
                        .Range(0, all.Rows)
                        .Where(row => partOf(row, _labels.Integers![row]) == part)
                        .ToArray()
                ),
        ];
    }

    /// <summary>Adds two classes per version.</summary>
    public static GrowingFashion ByClasses(string folder) =>
        new(new FashionMnist(folder, TrainImages, validate: true), (_, label) => (int)label / 2, 5);

    /// <summary>Adds an equal number of rows, from all classes, per version.</summary>
    public static GrowingFashion ByDays(string folder, int days) =>
        new(new FashionMnist(folder, TrainImages, validate: true), (row, _) => row % days, days);

    /// <summary>The manifest of a version.</summary>
    public DatasetManifest At(int version)
    {
        var rows = _parts.Take(version).SelectMany(part => part).ToList();
        return new()
        {
            Id = new DatasetVersionId("fashion", version),
            Schema = _schema,
            Shards =
            [
                .. _parts
                    .Take(version)
                    .Select(
                        (part, i) =>
                            new DatasetShard
                            {
                                Artifact = ArtifactId.Parse($"{i + 1:x64}"),
                                Rows = part.Length,
                                Bytes = 1,
                                SinceVersion = i + 1,
                            }
                    ),
            ],
            Splits = new SplitPolicy(),
            Statistics = [Statistics("train", rows, 0), Statistics("test", rows, 2)],
            Rows = rows.Count,
            Bytes = 1,
        };
    }

    /// <summary>The test images that a version brought, as callers send them, and their labels.</summary>
    public (byte[] Pixels, long[] Labels) TestsOf(int version)
    {
        int[] rows = [.. _parts[version - 1].Where(row => SplitOf(row) == 2)];
        return (Pixels(rows, 784), [.. rows.Select(row => _labels.Integers![row])]);
    }

    public IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    )
    {
        const int Size = 784;
        var rows = _parts[int.Parse(path)];
        yield return new DatasetBatch(
            rows.Length,
            [.. rows.Select(SplitOf)],
            [
                .. columns.Select(column =>
                    column == "label"
                        ? new ColumnBatch
                        {
                            Integers = [.. rows.Select(row => _labels.Integers![row])],
                        }
                        : new ColumnBatch { Pixels = Pixels(rows, Size) }
                ),
            ]
        );
    }

    private byte[] Pixels(int[] rows, int size)
    {
        var pixels = new byte[rows.Length * size];
        for (var i = 0; i < rows.Length; i++)
            _images.Pixels.AsSpan(rows[i] * size, size).CopyTo(pixels.AsSpan(i * size));
        return pixels;
    }

    private byte SplitOf(int row) => (byte)(_splits[row] == 0 ? 0 : 2);

    private SplitStatistics Statistics(string split, List<int> all, byte number) =>
        FashionMnist.Statistics(
            split,
            [.. all.Where(row => SplitOf(row) == number).Select(row => _labels.Integers![row])]
        );
}
