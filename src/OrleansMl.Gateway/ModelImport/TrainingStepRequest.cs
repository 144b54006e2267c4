using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>A request for the graph of an uploaded model's training step.</summary>
/// <param name="Tensors">The tensors that a loss is computed from.</param>
/// <param name="Folder">The request's scratch folder.</param>
/// <param name="Runner">ONNX Runtime, which finds the tensors' ranks and types.</param>
internal sealed record TrainingStepRequest(
    IReadOnlyList<string> Tensors,
    SpoolFolder Folder,
    IGraphRunner Runner
)
{
    /// <summary>Returns the step as an ONNX file; null if the model cannot be fine-tuned.</summary>
    public byte[]? Derive(
        string path,
        IReadOnlyList<InferenceTensor> sample,
        CancellationToken cancellationToken
    )
    {
        var draft = Folder.NextFile();
        try
        {
            var source = TrainableGraph.Read(() => File.OpenRead(path));
            if (Tensors.Except(source.Index.Names).FirstOrDefault() is { } unknown)
                throw RequestException.Invalid($"tensor: the graph has no tensor '{unknown}'.");

            if (source.FindObstacle() is not null)
                return null;

            using var step = new MemoryStream();
            TrainingStep.Derive(source, Tensors, Probe).Write(step);
            return step.ToArray();
        }
        catch (InvalidDataException error)
        {
            throw RequestException.Invalid(
                $"The model's training step cannot be derived, because {error.Message}"
            );
        }

        IReadOnlyList<ProbedTensor> Probe(OnnxModel graph)
        {
            cancellationToken.ThrowIfCancellationRequested();
            using (var file = File.Create(draft))
                graph.Write(file);
            return Runner.Probe(draft, sample);
        }
    }
}
