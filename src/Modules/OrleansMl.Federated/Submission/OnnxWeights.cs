using OrleansMl.Core.OnnxFiles;
using OrleansMl.Updates.Safetensors;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Federated.Submission;

/// <summary>
/// Replaces weights in an ONNX file without a tensor library. Float tensors of the same shape have the same length, so they are overwritten in
/// place. The exporter gives initializers the same names as the weights file.
/// </summary>
public static class OnnxWeights
{
    private const int BlockBytes = 1 << 20;

    /// <summary>Finds the initializers that <see cref="Write"/> would overwrite.</summary>
    /// <param name="model">An ONNX file.</param>
    /// <param name="parameters">Parameters whose names and shapes the graph must have.</param>
    /// <returns>One initializer per parameter, in order.</returns>
    /// <exception cref="InvalidDataException">The file is not ONNX or lacks a parameter; the message gives the expected and actual values.</exception>
    public static IReadOnlyList<OnnxInitializer> Find(
        string model,
        IReadOnlyList<ParameterSpec> parameters
    )
    {
        ArgumentNullException.ThrowIfNull(parameters);
        using var stream = File.OpenRead(model);
        Dictionary<string, OnnxInitializer> found;
        try
        {
            found = ReadFloatInitializers(stream)
                .DistinctBy(each => each.Name)
                .ToDictionary(each => each.Name);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidDataException(
                $"{Path.GetFileName(model)} is not a valid ONNX file: {error.Message}",
                error
            );
        }
        return
        [
            .. parameters.Select(p =>
                !found.TryGetValue(p.Name, out var initializer)
                    ? throw new InvalidDataException(
                        $"{Path.GetFileName(model)} has no float32 initializer '{p.Name}' (an ONNX weight tensor), so the model's weights cannot be updated. Start from a model version that was trained in this cluster."
                    )
                : !initializer.Shape.SequenceEqual(p.Shape)
                || initializer.Bytes != p.Elements * sizeof(float)
                    ? throw new InvalidDataException(
                        $"Initializer '{p.Name}' in {Path.GetFileName(model)} has shape [{string.Join(", ", initializer.Shape)}] and holds {initializer.Bytes} bytes. Expected float32 weights of shape [{string.Join(", ", p.Shape)}]."
                    )
                : initializer
            ),
        ];
    }

    /// <summary>Writes a copy of a model with other weights.</summary>
    /// <param name="model">The source ONNX file, which is not modified.</param>
    /// <param name="weights">A safetensors file with the parameters, 32-bit floats.</param>
    /// <param name="parameters">The parameters to replace. Other initializers are kept.</param>
    /// <param name="to">The output file, overwritten if it exists.</param>
    /// <exception cref="InvalidDataException">A file is invalid; the message says why.</exception>
    public static void Write(
        string model,
        string weights,
        IReadOnlyList<ParameterSpec> parameters,
        string to
    )
    {
        var places = Find(model, parameters);
        using var source = SafetensorsSource.Open(weights);
        File.Copy(model, to, overwrite: true);
        // A copy of a read-only artifact is read-only too.
        File.SetAttributes(to, FileAttributes.Normal);
        using var target = File.OpenHandle(to, FileMode.Open, FileAccess.Write);
        var block = new byte[BlockBytes];
        for (var i = 0; i < parameters.Count; i++)
        {
            var parameter = parameters[i];
            var place = places[i];
            if (
                source.Find(parameter.Name) is not { Type: SafetensorsType.F32 } entry
                || !entry.Shape.SequenceEqual(parameter.Shape)
            )
                throw new InvalidDataException(
                    $"{Path.GetFileName(weights)} has no tensor '{parameter.Name}' of type F32 and shape [{string.Join(", ", parameter.Shape)}]."
                );
            for (long offset = 0; offset < place.Bytes; offset += block.Length)
            {
                var part = block.AsSpan(0, (int)Math.Min(block.Length, place.Bytes - offset));
                source.Read(entry, offset, part);
                RandomAccess.Write(target, part, place.Offset + offset);
            }
        }
    }

    private static IEnumerable<OnnxInitializer> ReadFloatInitializers(Stream file)
    {
        foreach (var tensor in OnnxTensor.InitializersOf(OnnxField.ModelOf(file)))
        {
            var data = tensor.Data.LastOrDefault(field =>
                field is { IsDelimited: true, Length: > 0 }
            );
            if ((DataType)tensor.Type is DataType.Float && data.Length > 0)
                yield return new(tensor.Name, [.. tensor.Shape], data.Offset, data.Length);
        }
    }
}
