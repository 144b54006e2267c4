using System.Globalization;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Translates ONNX Runtime errors to this project's exceptions.</summary>
internal static class OnnxErrors
{
    private const int MaxLength = 500;

    /// <summary>Translates a failure to create a session.</summary>
    public static Exception OfLoad(
        string file,
        string path,
        OnnxRuntimeException error,
        GraphOutline graph
    ) =>
        OutOfMemory(error) is { } memory
            ? memory
            : new InvalidInputException(
                $"{file} cannot be loaded as an ONNX model: {FindFix(error.Message, graph)}{Shorten(error.Message.Replace(path, file, StringComparison.Ordinal))}",
                error
            );

    /// <summary>Creates the error for a file that is not a complete ONNX model.</summary>
    public static InvalidInputException InvalidModel(string file, string why, Exception inner) =>
        new($"{file} cannot be loaded as an ONNX model: {why.TrimEnd('.')}.", inner);

    /// <summary>Translates a failure to run the model.</summary>
    public static Exception OfRun(OnnxRuntimeException error) =>
        OutOfMemory(error) is { } memory
            ? memory
            : new InvalidInputException(
                $"the model rejected the input: {Shorten(error.Message)}",
                error
            );

    /// <summary>Returns the cause and the fix of a failure that converters' default settings produce; empty for any other.</summary>
    private static string FindFix(string message, GraphOutline graph)
    {
        const string Details = "\nONNX Runtime reported: ";
        if (
            message.Contains("locale", StringComparison.OrdinalIgnoreCase)
            && graph.Nodes.Any(node => node.Type == "StringNormalizer")
        )
            return $"it processes text with a locale that is not installed. Install that locale on every silo, or convert the model with another locale:\n  onx = to_onnx(model, X[:1], options={{TfidfVectorizer: {{\"locale\": \"{GraphRewrite.PortableLocale}\"}}}}){Details}";

        var isUnsupported = message.Contains(
            "Could not find an implementation",
            StringComparison.Ordinal
        );
        if (
            graph.Producer != "skl2onnx"
            && !(isUnsupported && message.Contains("Imputer", StringComparison.Ordinal))
        )
            return "";
        if (
            !graph.HasDoubleInputs
            || !(isUnsupported || message.Contains("tensor(double)", StringComparison.Ordinal))
        )
            return "";

        var step = message.Contains("Imputer", StringComparison.Ordinal)
            ? "an Imputer"
            : "one of its steps";
        var sample =
            graph.Inputs.Count > 1
                ? "X[:1].astype({c: \"float32\" for c in X.select_dtypes(\"float64\")})"
                : "X[:1].astype(\"float32\")";
        return $"it was converted from float64 data, and ONNX Runtime cannot run {step} in double precision. Convert the model again with float32 sample data; no retraining is needed:\n  onx = to_onnx(model, {sample}){Details}";
    }

    /// <summary>Returns the size of an allocation that exceeded an arena's limit; null for any other error.</summary>
    public static long? FindRejectedBytes(Exception error) =>
        FindNumber(error, "is smaller than requested bytes of ");

    /// <summary>Returns by how much an allocation exceeded an arena's limit; null for any other error.</summary>
    public static long? FindMissingBytes(Exception error) =>
        FindRejectedBytes(error) - FindNumber(error, "Available memory of ");

    private static long? FindNumber(Exception error, string prefix) =>
        error.Message.Split(prefix) is [_, var rest, ..]
        && long.TryParse(
            string.Concat(rest.TakeWhile(char.IsAsciiDigit)),
            CultureInfo.InvariantCulture,
            out var bytes
        )
            ? bytes
            : null;

    private static Exception? OutOfMemory(OnnxRuntimeException error) =>
        FindRejectedBytes(error) is { } bytes ? NativeMemoryLimit.Reject(bytes, error)
        : error.Message.Contains("bad_alloc", StringComparison.Ordinal)
        || error.Message.Contains("Failed to allocate memory", StringComparison.Ordinal)
            ? new UnavailableException(
                "not enough memory is currently available for the model.",
                error
            )
        : null;

    public static string Shorten(string message)
    {
        var line = message.ReplaceLineEndings(" ").Trim();
        return line.Length <= MaxLength ? line : line[..MaxLength] + "…";
    }
}
