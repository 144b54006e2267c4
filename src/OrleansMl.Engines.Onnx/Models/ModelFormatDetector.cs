using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>Identifies a file mistaken for an ONNX model and explains how to convert it.</summary>
internal static class ModelFormatDetector
{
    private const int HeadBytes = 64 * 1024;

    private const string Torch =
        "in Python, load the model and export it with torch.onnx.export(model, example_input, \"model.onnx\")";
    private const string Keras =
        "convert it with tf2onnx: python -m tf2onnx.convert --keras model.h5 --output model.onnx";

    /// <summary>Returns a sentence ending such as "it is a PyTorch file; …", or null if the format is unknown.</summary>
    public static string? Describe(string path)
    {
        using var mapped = new MappedFile(path);
        var file = mapped.Bytes;
        var head = file[..Math.Min(file.Length, HeadBytes)];
        return file.Length == 0
            ? "it is empty; upload it again"
            : Binary(head)
                ?? Archive(path, head)
                ?? Pickle(head)
                ?? Written(head)
                ?? Message(path, file);
    }

    private static string? Binary(ReadOnlySpan<byte> head) =>
        head switch
        {
            [0x89, (byte)'H', (byte)'D', (byte)'F', ..] =>
                $"it is an HDF5 file, the format used by Keras; {Keras}",
            [_, _, _, _, (byte)'T', (byte)'F', (byte)'L', (byte)'3', ..] =>
                "it is a TensorFlow Lite file; convert it with tf2onnx: python -m tf2onnx.convert --tflite model.tflite --output model.onnx",
            [_, _, _, _, (byte)'O', (byte)'R', (byte)'T', (byte)'M', ..] =>
                "it is in ONNX Runtime's own format (.ort); upload the original .onnx file",
            [(byte)'G', (byte)'G', (byte)'U', (byte)'F', ..] =>
                "it is a GGUF file, which holds llama.cpp weights without a graph; export the original model to ONNX, for example with optimum-cli export onnx",
            [(byte)'C', (byte)'B', (byte)'M', (byte)'1', ..] =>
                "it is a CatBoost model; export it with model.save_model(\"model.onnx\", format=\"onnx\")",
            [0x93, (byte)'N', (byte)'U', (byte)'M', (byte)'P', (byte)'Y', ..] =>
                "it is a NumPy array, which holds values without a graph; export the model itself to ONNX",
            [0x1F, 0x8B, ..] => "it is compressed with gzip; unpack it first: gunzip FILE.gz",
            [(byte)'B', (byte)'Z', (byte)'h', ..] =>
                "it is compressed with bzip2; unpack it first: bunzip2 FILE.bz2",
            [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] =>
                "it is compressed with xz; unpack it first: unxz FILE.xz",
            [0x28, 0xB5, 0x2F, 0xFD, ..] =>
                "it is compressed with zstd; unpack it first: unzstd FILE.zst",
            [(byte)'7', (byte)'z', 0xBC, 0xAF, ..] => "it is a 7z archive; unpack it first",
            _ when head.Length > 262 && head.Slice(257, 5).SequenceEqual("ustar"u8) =>
                "it is a tar archive; unpack it first: tar -xf FILE",
            _ when IsSafetensors(head) =>
                "it is a safetensors file, which holds weights without a graph; load them into the model and export that to ONNX, with torch.onnx.export or optimum-cli export onnx",
            _ => null,
        };

    private static bool IsSafetensors(ReadOnlySpan<byte> head) =>
        head.Length > 9
        && head[8] == '{'
        && BinaryPrimitives.ReadUInt64LittleEndian(head) is > 1 and < 1 << 30
        && head.Slice(9, Math.Min(head.Length - 9, 200)).IndexOfAny((byte)'"', (byte)'}') >= 0;

    private static string? Archive(string path, ReadOnlySpan<byte> head)
    {
        if (!head.StartsWith("PK"u8))
            return null;
        string[] names;
        try
        {
            using var archive = ZipFile.OpenRead(path);
            names = [.. archive.Entries.Take(1_000).Select(entry => entry.FullName)];
        }
        catch (InvalidDataException)
        {
            return "it is a truncated or corrupt zip archive; upload the ONNX file itself";
        }
        if (Has("data.pkl") || Has("constants.pkl"))
            return $"it is a PyTorch file; {Torch}";
        if (Has("model.weights.h5"))
            return $"it is a Keras file; {Keras.Replace("model.h5", "model.keras", StringComparison.Ordinal)}";
        if (
            names.Length > 0
            && Array.TrueForAll(names, name => name.EndsWith(".npy", StringComparison.Ordinal))
        )
            return "it is a NumPy archive, which holds values without a graph; export the model itself to ONNX";
        var inside = Array.Find(names, name =>
            name.EndsWith(".onnx", StringComparison.OrdinalIgnoreCase)
        );
        return inside is null
            ? "it is a zip archive; unpack it first and upload the ONNX file inside"
            : $"it is a zip archive; unpack it first and upload '{inside}'";

        bool Has(string name) =>
            Array.Exists(names, entry =>
                entry == name || entry.EndsWith($"/{name}", StringComparison.Ordinal)
            );
    }

    private static string? Pickle(ReadOnlySpan<byte> head)
    {
        // The magic number of PyTorch's pre-ZIP format.
        ReadOnlySpan<byte> torch = [0x8A, 0x0A, 0x6C, 0xFC, 0x9C, 0x46, 0xF9, 0x20, 0x6A, 0xA8];
        if (head is not [0x80, >= 2 and <= 5, ..])
            return null;
        if (head.IndexOf(torch) is >= 0 and < 64 || head.IndexOf("torch"u8) >= 0)
            return $"it is a PyTorch file; {Torch}";
        if (head.IndexOf("xgboost"u8) >= 0 || head.IndexOf("lightgbm"u8) >= 0)
            return "it is a pickled XGBoost or LightGBM model; convert it in Python with onnxmltools: onnxmltools.convert_xgboost or convert_lightgbm";
        return head.IndexOf("sklearn"u8) >= 0
            ? "it is a pickled scikit-learn model; convert it in Python with skl2onnx: skl2onnx.to_onnx(model, X[:1])"
            : "it is a Python pickle; load it in Python and export the model to ONNX: torch.onnx.export for PyTorch, skl2onnx.to_onnx for scikit-learn";
    }

    private static string? Written(ReadOnlySpan<byte> head)
    {
        var text = Encoding
            .UTF8.GetString(head[..Math.Min(head.Length, 2_000)])
            .TrimStart('\uFEFF', ' ', '\t', '\r', '\n');
        if (text.StartsWith("version https://git-lfs", StringComparison.Ordinal))
            return "it is a Git LFS pointer, not the file itself; download the file with: git lfs pull";
        if (
            text.StartsWith("<!doctype html", StringComparison.OrdinalIgnoreCase)
            || text.StartsWith("<html", StringComparison.OrdinalIgnoreCase)
        )
            return "it is a web page, not the file that it links to; download the file from its direct URL (on GitHub use Raw; on Hugging Face replace blob with resolve)";
        if (
            text.StartsWith("<?xml", StringComparison.Ordinal)
            || text.StartsWith("<PMML", StringComparison.Ordinal)
        )
            return text.Contains("PMML", StringComparison.Ordinal)
                ? "it is a PMML file; export the original model to ONNX"
                : "it is an XML file; export the model to ONNX";
        if (text.StartsWith("tree\nversion=", StringComparison.Ordinal))
            return "it is a LightGBM model; convert it in Python with onnxmltools.convert_lightgbm";
        if (text.StartsWith('{') || text.StartsWith('['))
            return text.Contains("\"learner\"", StringComparison.Ordinal)
                ? "it is an XGBoost model; convert it in Python with onnxmltools.convert_xgboost"
                : "it is a JSON file; export the model to ONNX";
        return text.StartsWith("ir_version:", StringComparison.Ordinal)
            ? "it is ONNX in text format; save it in binary format, in Python with onnx.save"
            : null;
    }

    // Other tools' protobuf messages: parts of them look like ONNX's.
    private static string? Message(string path, ReadOnlySpan<byte> file)
    {
        const string Saved =
            "convert it with tf2onnx: python -m tf2onnx.convert --saved-model FOLDER --output model.onnx";
        var numbers = new HashSet<int>();
        try
        {
            using var stream = File.OpenRead(path);
            foreach (var field in OnnxField.ModelOf(stream).Fields())
            {
                numbers.Add(field.Number);
                if (
                    field is { Number: 2, Length: > 100 }
                    && file[(int)field.Offset..(int)field.End].IndexOf("serve"u8) >= 0
                )
                    return $"it is a TensorFlow SavedModel; {Saved}";
            }
        }
        catch (InvalidDataException)
        {
            return null;
        }
        if (numbers.Contains(ModelProto.GraphFieldNumber))
            return null;
        if (numbers.Any(field => field is >= 200 and < 4_000))
            return "it is a Core ML model; export the original model to ONNX";
        return numbers.Contains(1) && file[0] == 0x0A
            ? "it may be a TensorFlow graph; convert it with tf2onnx: python -m tf2onnx.convert --graphdef model.pb --inputs … --outputs … --output model.onnx"
            : null;
    }
}
