using OrleansMl.Contracts;
using OrleansMl.Core.Protobuf;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>
/// Finds tensors that a model keeps in other files. A version is one artifact, so these are brought into it at import; and ONNX Runtime
/// would read any file beside a model that it names: other artifacts, whose bytes the model could then give away.
/// </summary>
internal static class ExternalData
{
    private const int MaxDepth = 100;

    /// <summary>The tensors, in the order of the file. Passes over the weights.</summary>
    /// <exception cref="InvalidDataException">The file is no protobuf message.</exception>
    public static List<ExternalTensor> Find(ReadOnlySpan<byte> model)
    {
        var found = new List<ExternalTensor>();
        Walk(OnnxMessage.Model, model, 0, found);
        return found;
    }

    /// <summary>Refuses a model that has such tensors.</summary>
    /// <exception cref="InvalidInputException">It has.</exception>
    /// <exception cref="InvalidDataException">The file is no protobuf message.</exception>
    public static void Refuse(string name, ReadOnlySpan<byte> model)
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
