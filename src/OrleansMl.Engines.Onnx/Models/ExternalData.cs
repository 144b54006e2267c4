using OrleansMl.Contracts;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>
/// Finds tensors stored in external files. They are inlined at import because a version is one artifact, and because ONNX Runtime would read
/// any adjacent file that a model names, which could leak other artifacts.
/// </summary>
internal static class ExternalData
{
    private const int MaxDepth = 100;

    /// <summary>Lists the external tensors in file order, skipping over weight data.</summary>
    /// <exception cref="InvalidDataException">The file is not a protobuf message.</exception>
    public static List<ExternalTensor> Find(ReadOnlySpan<byte> model)
    {
        var found = new List<ExternalTensor>();
        Walk(OnnxMessage.Model, model, 0, found);
        return found;
    }

    /// <summary>Rejects a model that has external tensors.</summary>
    /// <exception cref="InvalidInputException">The model has external tensors.</exception>
    /// <exception cref="InvalidDataException">The file is not a protobuf message.</exception>
    public static void ThrowIfPresent(string name, ReadOnlySpan<byte> model)
    {
        if (Find(model) is [var first, ..])
            throw new InvalidInputException(
                $"{name} stores tensors in other files (external data), such as '{first.Location}'. Either import the model together with those files, or save it as one file. To save one file in Python: onnx.save(model, path, save_as_external_data=False)."
            );
    }

    private static void Walk(
        OnnxMessage message,
        ReadOnlySpan<byte> content,
        int depth,
        List<ExternalTensor> found
    )
    {
        if (depth > MaxDepth)
            throw new InvalidDataException($"its graphs are nested deeper than {MaxDepth} levels");
        if (message is OnnxMessage.Tensor)
        {
            if (ExternalTensor.Read(content) is { } tensor)
                found.Add(tensor);
            return;
        }
        var fields = new ProtobufReader(content);
        while (fields.Read())
        {
            var child = OnnxFields.Child(message, fields.Field);
            if (child is not OnnxMessage.Other && fields.HasContent)
                Walk(child, fields.Content, depth + 1, found);
        }
    }
}
