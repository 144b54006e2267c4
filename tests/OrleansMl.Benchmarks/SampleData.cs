using System.Buffers.Binary;

namespace OrleansMl.Benchmarks;

/// <summary>Generates a tiny <c>--data</c> folder for a <see cref="SmokeTest"/>: one table, and images in Fashion-MNIST's format.</summary>
internal static class SampleData
{
    private const int Side = 28;
    private const int Classes = 10;

    public static void Write(string folder)
    {
        var random = new Random(1);
        WriteImages(folder, "train", 1_000, random);
        WriteImages(folder, "t10k", 200, random);

        foreach (var list in new[] { "tables.tsv", "active.tsv" })
            File.WriteAllLines(
                Path.Combine(folder, list),
                ["name\ttarget\tkind", "sample\tlabel\tcategory"]
            );
        var split = Directory.CreateDirectory(Path.Combine(folder, "1")).FullName;
        File.WriteAllLines(Path.Combine(split, "sample.train.csv"), Table(240, random));
        File.WriteAllLines(Path.Combine(split, "sample.test.csv"), Table(60, random));
    }

    private static IEnumerable<string> Table(int rows, Random random)
    {
        yield return "width,height,color,label";
        for (var row = 0; row < rows; row++)
        {
            var (width, height) = (random.Next(1_000), random.Next(1_000));
            var color = random.GetItems(["red", "green", "blue"], 1)[0];
            var label = width - height + random.Next(-400, 400) > 0 ? "wide" : "tall";
            yield return $"{width}.5,{height}.5,{color},{label}";
        }
    }

    /// <summary>Writes dark noise with one bright line, whose position is the image's class.</summary>
    private static void WriteImages(string folder, string part, int count, Random random)
    {
        var labels = new byte[count];
        var pixels = new byte[count * Side * Side];
        for (var i = 0; i < pixels.Length; i++)
            pixels[i] = (byte)random.Next(64);
        for (var i = 0; i < count; i++)
        {
            labels[i] = (byte)(i % Classes);
            pixels.AsSpan(((i * Side) + (2 * labels[i]) + 4) * Side, Side).Fill(byte.MaxValue);
        }

        WriteIdx(Path.Combine(folder, $"{part}-images-idx3-ubyte"), [count, Side, Side], pixels);
        WriteIdx(Path.Combine(folder, $"{part}-labels-idx1-ubyte"), [count], labels);
    }

    private static void WriteIdx(string path, int[] shape, byte[] values)
    {
        const int UnsignedBytes = 0x800;
        int[] fields = [UnsignedBytes | shape.Length, .. shape];
        var header = new byte[fields.Length * sizeof(int)];
        foreach (var (i, field) in fields.Index())
            BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(i * sizeof(int)), field);
        File.WriteAllBytes(path, [.. header, .. values]);
    }
}
