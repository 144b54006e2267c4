using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Inference;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Simulation;

/// <summary>One graph of a package, compiled for a device. A training graph contains its own backward pass, so autograd is not needed.</summary>
internal sealed class PackagedGraph : IDisposable
{
    private readonly CompiledGraph _compiled;
    private readonly IReadOnlyList<string> _outputs;
    private readonly torch.Device _device;

    /// <exception cref="InvalidDataException">The interpreter cannot run the graph.</exception>
    public PackagedGraph(
        string path,
        IReadOnlyList<string> inputs,
        IReadOnlyList<string> outputs,
        FrozenWeights frozen,
        torch.Device device
    )
    {
        var model = OnnxModel.Read(() => File.OpenRead(path));
        if (GraphSupport.FindObstacle(model.Graph) is { } obstacle)
            throw new InvalidDataException(obstacle);

        foreach (
            var node in model
                .Graph.Node.Where(node =>
                    node is { OpType: "Dropout", Input.Count: 3, Output.Count: 2 }
                )
                .ToList()
        )
            IsRandom |= DrawMask(model, node);
        _outputs = outputs;
        _device = device;
        _compiled = CompiledGraph.Compile(model, inputs, outputs, frozen.Load(model.Graph), device);
    }

    /// <summary>Whether the graph drops activations.</summary>
    public bool IsRandom { get; }

    /// <summary>Copies the inputs to the device, and the outputs back.</summary>
    /// <param name="inputs">The inputs.</param>
    /// <param name="computed">Called before the outputs are read.</param>
    public InferenceTensor[] Run(IReadOnlyList<InferenceTensor> inputs, Action computed)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var results = _compiled.Run(
            [.. inputs.Select(input => HostTensors.ToTorch(input).to(_device))],
            training: false
        );
        computed();
        return
        [
            .. _outputs.Zip(results, (name, result) =>
                HostTensors.ToOutput(new(name, name, Labels: null), result, "FP32")
            ),
        ];
    }

    public void Dispose() => _compiled.Dispose();

    /// <summary>
    /// Replaces an active Dropout node, of which a training graph uses only the mask. The interpreter would drop nothing outside a
    /// training pass, and such a pass would also change batch normalization.
    /// </summary>
    private static bool DrawMask(OnnxModel model, NodeProto dropout)
    {
        var mode = model.Graph.Initializer.FirstOrDefault(tensor =>
            tensor.Name == dropout.Input[2]
        );
        if (mode is not null && model.ReadBytes(mode) is [0])
            return false;

        var mask = dropout.Output[1];
        var nodes = model.Graph.Node;
        nodes.Remove(dropout);
        nodes.Add(
            new NodeProto
            {
                OpType = "RandomUniformLike",
                Input = { dropout.Input[0] },
                Output = { $"{mask}/draw" },
            }
        );
        nodes.Add(
            new NodeProto
            {
                OpType = "GreaterOrEqual",
                Input = { $"{mask}/draw", dropout.Input[1] },
                Output = { mask },
            }
        );
        return true;
    }
}
