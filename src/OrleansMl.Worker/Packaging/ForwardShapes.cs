using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Federated.Core.Packaging;

namespace OrleansMl.Worker.Packaging;

/// <summary>The shapes of a forward pass, which show what a device can compute in advance and how much memory it needs.</summary>
internal sealed class ForwardShapes
{
    /// <summary>The text length that the memory estimate assumes. Most texts are much shorter than an encoder's limit.</summary>
    private const int Tokens = 128;

    private const int Rows = 2;

    /// <summary>A device keeps the features of all its examples, so wider ones are computed again in each step.</summary>
    private const int MaxFeatures = 8_192;

    /// <summary>A recurrent layer's backward pass keeps its gates and their gradients, which are not among its outputs.</summary>
    private const int RecurrentFactor = 12;

    /// <summary>The gradients of a convolution or a batch normalization need rearranged or centered copies of its input.</summary>
    private const int TemporariesFactor = 2;

    /// <summary>The buffers that the operator with the largest result needs at once.</summary>
    private const int WorkingBuffers = 4;

    private readonly PackagePlan _plan;
    private readonly LossGraph _forward;
    private readonly GraphIndex _index;
    private readonly HashSet<string> _trained;
    private readonly Dictionary<string, ProbedTensor> _shapes;

    /// <summary>Runs the graph, whose features must not be detached yet.</summary>
    public ForwardShapes(
        PackagePlan plan,
        LossGraph forward,
        PackageGraphs graphs,
        IReadOnlyList<InferenceTensor> weights
    )
    {
        _plan = plan;
        _forward = forward;
        _index = new GraphIndex(forward.Model.Graph);
        _trained = forward.Downstream([.. plan.Parameters, .. plan.Statistics]);

        var examples = SampleBatch.Of(plan, forward, Rows, Tokens).Tensors;
        var batched = forward.Downstream(examples.Select(tensor => tensor.Name));
        var names = _index
            .NodesFor([forward.Loss])
            .SelectMany(node => node.Output)
            .Where(name => name.Length > 0 && batched.Contains(name))
            .ToList();
        _shapes = names
            .Zip(graphs.Probe(forward.Select(names), [.. examples, .. weights]))
            .ToDictionary();
    }

    /// <summary>Returns the embeddings and inputs of final layers that only frozen layers compute.</summary>
    public IReadOnlyList<(string Tensor, long Width)> FindFrozenFeatures()
    {
        var embeddings = _plan
            .Model.Inputs.Where(input => input.FindEncoder() is not null)
            .Select(input => ServedTensors.InEncoder(input, Encoders.Output));
        var candidates = _index
            .NodesFor(_forward.Scores)
            .Where(node =>
                node.OpType is "Gemm" or "MatMul"
                && _trained.Contains(node.Input[1])
                && !_shapes.ContainsKey(node.Input[1])
            )
            .Select(node => node.Input[0])
            .Union(embeddings)
            .Where(IsFrozenFeature)
            .ToList();

        // An embedding is not needed if it reaches the loss only through a later candidate.
        var read = _index.NodesFor([_forward.Loss], candidates).SelectMany(OnnxNodes.AllInputs);
        return [.. candidates.Intersect(read).Select(tensor => (tensor, _shapes[tensor].Shape[1]))];
    }

    /// <summary>Estimates a step's memory per example: the activations that the backward pass may read, and the working buffers.</summary>
    public long EstimateBytesPerExample()
    {
        var kept = _shapes
            .Keys.Where(_trained.Contains)
            .Sum(name =>
                _index.ProducerOf(name)!.OpType switch
                {
                    "Identity" or "Reshape" or "Flatten" or "Squeeze" or "Unsqueeze" => 0,
                    "BatchNormalization" or "Conv" => TemporariesFactor * BytesOf(_shapes[name]),
                    "LSTM" or "GRU" or "RNN" => RecurrentFactor * BytesOf(_shapes[name]),
                    _ => BytesOf(_shapes[name]),
                }
            );
        return (kept + (WorkingBuffers * _shapes.Values.Max(BytesOf))) / Rows;
    }

    private bool IsFrozenFeature(string tensor) =>
        !_trained.Contains(tensor)
        && _shapes.GetValueOrDefault(tensor)
            is { Type: TensorProto.Types.DataType.Float, Shape: [Rows, <= MaxFeatures] }
        && _index
            .NodesFor([tensor])
            .Any(node => node.OpType is "Conv" or "MatMul" or "Gemm" or "LSTM" or "GRU" or "RNN");

    private static long BytesOf(ProbedTensor tensor) =>
        tensor.Shape.Aggregate((long)tensor.Type.Size(), (product, size) => product * size);
}
