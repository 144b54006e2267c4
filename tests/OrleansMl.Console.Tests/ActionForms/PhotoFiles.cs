using System.IO.Compression;
using System.Text;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Console.Tests.ActionForms;

/// <summary>Red and blue photos, and an encoder that returns a photo's mean color.</summary>
internal static class PhotoFiles
{
    /// <summary>The start of the names of the red photos that are labeled blue.</summary>
    public const string Mislabeled = "mislabeled";

    /// <summary>The owner of one photo.</summary>
    public const string Owner = "owner7@example.com";

    private const int Count = 240;
    private const int Side = 8;

    /// <summary>Writes <c>photos.zip</c>, the Hugging Face folder <c>vision</c>, and <c>plain.onnx</c> with <c>plain.yaml</c>.</summary>
    public static void Write(string folder)
    {
        WritePhotos(Path.Combine(folder, "photos.zip"));
        var encoder = Path.Combine(
            OtherProgram.Root,
            "tests/OrleansMl.Console.Tests/ActionForms/color-encoder.onnx"
        );
        var vision = Directory
            .CreateDirectory(Path.Combine(folder, "vision", "onnx"))
            .Parent!.FullName;
        File.Copy(encoder, Path.Combine(vision, "onnx", "model.onnx"));
        File.WriteAllText(
            Path.Combine(vision, "onnx", "model_fp16.onnx"),
            "not the graph to import"
        );
        File.WriteAllText(Path.Combine(vision, "config.json"), """{"model_type": "resnet"}""");
        File.WriteAllText(
            Path.Combine(vision, "preprocessor_config.json"),
            """{"do_resize": true, "size": {"height": 8, "width": 8}, "do_rescale": true, "do_normalize": false}"""
        );
        File.Copy(encoder, Path.Combine(folder, "plain.onnx"));
        File.WriteAllText(Path.Combine(folder, "plain.yaml"), "image: { size: 8 }");
    }

    private static void WritePhotos(string path)
    {
        var random = new Random(63);
        var table = new StringBuilder("file_name,label,owner\n");
        using var zip = ZipFile.Open(path, ZipArchiveMode.Create);
        for (var i = 0; i < Count; i++)
        {
            var (isRed, isMislabeled) = (i % 2 == 0, i % 8 == 0);
            var pixels = new byte[Side * Side * 3];
            for (var at = 0; at < pixels.Length; at++)
                pixels[at] = (byte)(random.Next(40) + (at % 3 == (isRed ? 0 : 2) ? 200 : 0));

            var name = $"{(isMislabeled ? Mislabeled : "photo")}-{i}.png";
            Add(name, PngEncoder.Encode(pixels, Side, Side, 3));
            table.Append(
                $"{name},{(isRed && !isMislabeled ? "red" : "blue")},owner{i}@example.com\n"
            );
        }

        Add("metadata.csv", Encoding.UTF8.GetBytes(table.ToString()));

        void Add(string name, byte[] content)
        {
            using var entry = zip.CreateEntry(name).Open();
            entry.Write(content);
        }
    }
}
