using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>ONNX Runtime's errors as ours.</summary>
internal static class OnnxErrors
{
    private const int MaxLength = 500;

    /// <summary>A file that could not be made a session.</summary>
    public static Exception OfLoad(string file, string path, OnnxRuntimeException error) =>
        OutOfMemory(error) is { } memory
            ? memory
            : new InvalidInputException(
                $"{file} cannot be loaded as an ONNX model: {Shorten(error.Message.Replace(path, file, StringComparison.Ordinal))}",
                error
            );

    /// <summary>A file that is something else, or a part of a model.</summary>
    public static InvalidInputException InvalidModel(string file, string why, Exception inner) =>
        new($"{file} cannot be loaded as an ONNX model: {why}.", inner);

    /// <summary>Values that the model could not be run on.</summary>
    public static Exception OfRun(OnnxRuntimeException error) =>
        OutOfMemory(error) is { } memory
            ? memory
            : new InvalidInputException(
                $"the model rejected the input: {Shorten(error.Message)}",
                error
            );

    private static UnavailableException? OutOfMemory(OnnxRuntimeException error) =>
        error.Message.Contains("bad_alloc", StringComparison.Ordinal)
        || error.Message.Contains("Failed to allocate memory", StringComparison.Ordinal)
            ? new UnavailableException(
                "not enough memory is currently available for the model.",
                error
            )
            : null;

    private static string Shorten(string message)
    {
        var line = message.ReplaceLineEndings(" ").Trim();
        return line.Length <= MaxLength ? line : line[..MaxLength] + "…";
    }
}
