using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Core.Training.Pretrained;

/// <summary>Merges the graphs of pretrained encoders into a model, so that one file serves raw inputs.</summary>
public static class EncoderGraphs
{
    /// <summary>The opset in which trained models are written, before their encoders are merged in.</summary>
    public const long ExportOpset = 17;

    /// <summary>Adds an encoder's graph, inputs and preprocessing to a model. Both get the higher of their opsets.</summary>
    /// <param name="host">The model. If it has a graph input named <paramref name="input"/>, the embedding replaces that.</param>
    /// <param name="encoder">The encoder, which is not changed. Its file must outlive the host.</param>
    /// <param name="input">The input's name in requests. The encoder's names get the prefix <c>inputs.NAME.</c>.</param>
    /// <returns>The name of the embedding tensor, of shape [N, D].</returns>
    /// <exception cref="InvalidInputException">The graphs cannot be converted to a common opset.</exception>
    public static string Merge(OnnxModel host, OnnxModel encoder, string input)
    {
        var prefix = $"{ParameterNames.Encoder(input)}.";
        var embedding = prefix + Encoders.Output;
        var preprocessing = Rename(PreprocessedInputs.Of(encoder).Single(), input, prefix);
        encoder = encoder.Clone();
        encoder.Graph.KeepOnly([Encoders.Output]);
        AlignOpsets(host, encoder, input);
        encoder.AddPrefix(prefix);

        // Old exporters also list the weights as inputs.
        var added = encoder.Graph.Input.Where(value =>
            preprocessing.Tensors().Contains(value.Name)
        );
        var before = host.Graph.Input.TakeWhile(value => value.Name != input).ToList();
        var inputs = before.Concat(added).Concat(host.Graph.Input.Skip(before.Count + 1)).ToList();
        host.Graph.Input.Clear();
        host.Graph.Input.AddRange(inputs);
        host.Graph.Rename(input, embedding);
        host.Prepend(encoder);
        host.Graph.ValueInfo.RemoveWhere(value => value.Name == embedding);
        host.Graph.ValueInfo.AddRange(encoder.Graph.Output);
        host.Proto.Functions.AddRange(
            encoder.Proto.Functions.Except(host.Proto.Functions).ToList()
        );
        host.SetMetadata(
            ModelPreprocessing.MetadataKey,
            new ModelPreprocessing([.. PreprocessedInputs.Of(host), preprocessing]).ToJson()
        );
        return embedding;
    }

    /// <summary>Returns why no model can be trained on an encoder, as a clause about it; null if there is no obstacle.</summary>
    internal static string? FindObstacle(EncoderFile file)
    {
        try
        {
            var model = file.Read();
            if (
                model.Graph.Node.Any(node =>
                    node.OpType.StartsWith("DynamicQuantize", StringComparison.Ordinal)
                )
            )
                return "it is quantized, so its outputs depend on the other rows of a batch. Name the original version, and quantize the trained model instead.";

            OpsetUpgrade.Apply(model, ExportOpset);
            return null;
        }
        catch (InvalidDataException error)
        {
            return $"{error.Message} Export it with opset {ExportOpset}.";
        }
    }

    private static InputPreprocessing Rename(
        InputPreprocessing original,
        string name,
        string prefix
    ) =>
        (original with { Name = name }) switch
        {
            ImageInput image => image with { Tensor = prefix + image.Tensor },
            TextInput text => text with
            {
                Ids = prefix + text.Ids,
                Mask = text.Mask is null ? null : prefix + text.Mask,
                TypeIds = text.TypeIds is null ? null : prefix + text.TypeIds,
            },
            _ => throw new NotSupportedException(
                $"{original.GetType().Name} is not the input of an encoder."
            ),
        };

    private static void AlignOpsets(OnnxModel host, OnnxModel encoder, string input)
    {
        var opset = Math.Max(host.Opset, encoder.Opset);
        try
        {
            OpsetUpgrade.Apply(host, opset);
            OpsetUpgrade.Apply(encoder, opset);
        }
        catch (InvalidDataException error)
        {
            throw new InvalidInputException(
                $"The encoder of the input '{input}' cannot be merged into the model: {error.Message} Export the encoder with opset {opset}.",
                error
            );
        }

        var sets = host
            .Proto.OpsetImport.Concat(encoder.Proto.OpsetImport)
            .GroupBy(set => set.Domain is "ai.onnx" ? "" : set.Domain)
            .Select(domain => domain.MaxBy(set => set.Version)!)
            .ToList();
        host.Proto.OpsetImport.Clear();
        host.Proto.OpsetImport.AddRange(sets);
        host.Proto.IrVersion = Math.Max(host.Proto.IrVersion, encoder.Proto.IrVersion);
    }
}
