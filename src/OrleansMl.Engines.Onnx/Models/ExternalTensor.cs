using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;

namespace OrleansMl.Engines.Onnx.Models;

/// <summary>
/// The location of a tensor's data in an external file. Such tensors are inlined at import because a version is one artifact, and because
/// ONNX Runtime would read any adjacent file that a model names, which could leak other artifacts.
/// </summary>
/// <param name="Location">The file, as the model names it.</param>
internal sealed record ExternalTensor(string Name, string Location, long Offset, long Length)
{
    /// <summary>Lists a model's external tensors in file order.</summary>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static List<ExternalTensor> Find(OnnxField model)
    {
        var budget = new OutlineBudget();
        List<ExternalTensor> found = [];
        foreach (var tensor in model.Tensors().Select(Read).OfType<ExternalTensor>())
        {
            budget.CountObject();
            found.Add(tensor);
        }

        return found;
    }

    /// <exception cref="InvalidInputException">The model has external tensors.</exception>
    /// <exception cref="InvalidDataException">The file is malformed.</exception>
    public static void ThrowIfPresent(string name, OnnxField model)
    {
        if (Find(model) is [var first, ..])
            throw new InvalidInputException(
                $"{name} stores tensors in other files (external data), such as '{first.Location}'. Either import the model together with those files, or save it as one file. To save one file in Python: onnx.save(model, path, save_as_external_data=False)."
            );
    }

    /// <summary>Reads a tensor; returns null if its data is inline.</summary>
    /// <exception cref="InvalidDataException">The message is malformed.</exception>
    public static ExternalTensor? Read(OnnxField source)
    {
        if (!source.Fields().Any(IsExternal))
            return null;

        var tensor = new OnnxTensor(source);
        return new ExternalTensor(
            tensor.Name,
            Entry("location") ?? "",
            Number("offset", Entry("offset") ?? "0"),
            Entry("length") is { } length
                ? Number("length", length)
                : Size(tensor.Name, tensor.Type, tensor.Shape)
        );

        string? Entry(string key) =>
            OnnxMetadata.Find(source.Fields(TensorProto.ExternalDataFieldNumber), key);
    }

    private static bool IsExternal(OnnxField field) =>
        field.Number == TensorProto.ExternalDataFieldNumber
        || (field.Number == TensorProto.DataLocationFieldNumber && field.ReadInteger() != 0);

    private static long Number(string key, string value) =>
        long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new InvalidDataException(
                $"the field '{key}' of a tensor's external data must be a non-negative integer, got '{value}'"
            );

    private static long Size(string name, long type, IEnumerable<long> dimensions)
    {
        try
        {
            return
                dimensions.Aggregate((long)OnnxSchema.BitsOf(type), (bits, dimension) =>
                    checked(bits * dimension)
                )
                    is >= 0
                        and var all
                ? (all / 8) + (all % 8 > 0 ? 1 : 0)
                : throw new InvalidDataException($"the tensor '{name}' has a negative dimension");
        }
        catch (OverflowException error)
        {
            throw new InvalidDataException($"the tensor '{name}' is too large", error);
        }
    }
}
