using System.Buffers.Binary;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Reports;

namespace OrleansMl.Silo.Doctor;

/// <summary>Writes the small, easily learned datasets that <c>oml doctor</c> trains on.</summary>
internal static class TestDatasets
{
    private const int Rows = 1_280;
    private const int Side = 16;

    /// <summary>Writes textured images in IDX format. The label is the quadrant that is brighter.</summary>
    public static IReadOnlyList<DatasetSourceFile> WriteImages(string folder)
    {
        var (pixels, labels) = DrawImages(Rows);
        return
        [
            Write(folder, "train-images-idx3-ubyte", [.. IdxHeader(Rows, Side, Side), .. pixels]),
            Write(folder, "train-labels-idx1-ubyte", [.. IdxHeader(Rows), .. labels]),
        ];
    }

    /// <summary>Returns the first rows of the imported images, as a report holds them.</summary>
    public static ReportRows ReadImages(DatasetManifest dataset, int rows)
    {
        var (pixels, labels) = DrawImages(rows);
        return new ReportRows
        {
            Schema = [dataset.Schema.Single(column => column.Name == "image")],
            Columns = [new ColumnBatch { Pixels = pixels }],
            Targets = Array.ConvertAll(labels, label => (double)label),
            RowNumbers = [.. Enumerable.Range(0, rows).Select(row => (long)row)],
        };
    }

    /// <summary>Writes a table whose label is a range of its one input.</summary>
    public static IReadOnlyList<DatasetSourceFile> WriteTable(string folder)
    {
        var rows = Enumerable
            .Range(0, Rows)
            .Select(row => Noise(row) % 900)
            .Select(x => $"{x},class-{x / 300}\n");
        return
        [
            Write(
                folder,
                "table.csv",
                System.Text.Encoding.UTF8.GetBytes($"x,label\n{string.Concat(rows)}")
            ),
        ];
    }

    private static (byte[] Pixels, byte[] Labels) DrawImages(int rows)
    {
        var labels = new byte[rows];
        var pixels = new byte[rows * Side * Side];
        for (var i = 0; i < pixels.Length; i++)
        {
            var row = i / (Side * Side);
            var y = i / Side % Side;
            var x = i % Side;
            var quadrant = (y / (Side / 2) * 2) + (x / (Side / 2));
            labels[row] = (byte)(row % 4);
            pixels[i] = (byte)((Noise(i) % 128) + (quadrant == labels[row] ? 96 : 0));
        }
        return (pixels, labels);
    }

    private static long Noise(long index) => index * index % 1_000_003 * 7_919 % 1_000_003;

    private static byte[] IdxHeader(params int[] shape)
    {
        const int UnsignedBytes = 0x0800;
        var header = new byte[sizeof(int) * (1 + shape.Length)];
        BinaryPrimitives.WriteInt32BigEndian(header, UnsignedBytes + shape.Length);
        for (var i = 0; i < shape.Length; i++)
            BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(sizeof(int) * (1 + i)), shape[i]);
        return header;
    }

    private static DatasetSourceFile Write(string folder, string name, byte[] content)
    {
        var path = Path.Combine(folder, name);
        File.WriteAllBytes(path, content);
        return new DatasetSourceFile(name, path);
    }
}
