using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Engines.Onnx.Scores;

namespace OrleansMl.Engines.Onnx.Serving;

internal sealed partial class OnnxInferenceEngine : IScoreLayerReader
{
    /// <summary>Parsed trees take several times the memory of their file.</summary>
    private const long MaxSplitBytes = 128 << 20;

    public IReadOnlyList<SplitModel> Read(Stream onnx, ModelSignature signature, string output)
    {
        if (onnx.Length > MaxSplitBytes)
            return [];

        var bytes = new byte[onnx.Length];
        onnx.ReadExactly(bytes);
        try
        {
            var graph = new ModelGraph(bytes);
            return
            [
                .. ScoreLayers
                    .Find(graph, output)
                    .Select(found => new SplitModel(found.Layer, () =>
                        LoadingThread.Run(() => LoadEncoder(graph, found.Input, signature))
                    )),
            ];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    private OnnxInferenceSession LoadEncoder(
        ModelGraph graph,
        string tensor,
        ModelSignature signature
    )
    {
        var encoded = new TensorSignature
        {
            Name = ModelGraph.CutOutput,
            Datatype = "FP64",
            Shape = [-1, -1],
        };
        using var options = CreateOptions();
        try
        {
            return new OnnxInferenceSession(
                new InferenceSession(graph.CutAt(tensor), options),
                signature with
                {
                    Outputs = [encoded],
                },
                _options.MaxOutputBytes
            );
        }
        catch (OnnxRuntimeException error)
        {
            throw new InvalidInputException(
                $"The model's preprocessing steps cannot be loaded separately from the rest of the model: {error.Message}",
                error
            );
        }
    }
}
