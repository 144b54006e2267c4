using OrleansMl.Core.Graphs;
using OrleansMl.Engines.Torch.Graphs;
using OrleansMl.Engines.Torch.Graphs.Memory;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>An exported network, compiled on a device, with the results that PyTorch recorded.</summary>
internal sealed class ExportedCase : IDisposable
{
    private const string GradientPrefix = "gradient:";

    private readonly DisposeScope _scope = NewDisposeScope();

    public ExportedCase(
        string folder,
        Device device,
        bool mixedPrecision = false,
        GraphMemory? memory = null
    )
    {
        Graph = TrainableGraph.Read(() => File.OpenRead(Path.Combine(folder, "model.onnx")));
        Recorded = OnnxModel.Read(() => File.OpenRead(Path.Combine(folder, "expected.onnx")));
        Expected = Recorded.Graph.Initializer.ToDictionary(
            proto => proto.Name,
            proto => GraphTensors.Load(Recorded, proto)
        );
        Parameters = Graph.Parameters.ToDictionary(
            parameter => parameter.Name,
            parameter =>
                GraphTensors
                    .Load(Graph.Model, Graph.Index.InitializerOf(parameter.Name)!)
                    .to(device)
                    .detach()
                    .requires_grad_(parameter.StatisticOf is null)
        );

        string[] names = [.. Graph.Model.Graph.Input.Select(input => input.Name)];
        Inputs = [.. names.Select(name => Expected[name].to(device))];
        Compiled = CompiledGraph.Compile(
            Graph.Model,
            names,
            Graph.FloatOutputs,
            Parameters,
            device,
            mixedPrecision,
            memory
        );
    }

    public TrainableGraph Graph { get; }

    public OnnxModel Recorded { get; }

    public Dictionary<string, Tensor> Expected { get; }

    public Dictionary<string, Tensor> Parameters { get; }

    public Tensor[] Inputs { get; }

    public CompiledGraph Compiled { get; }

    /// <summary>PyTorch's gradients by initializer name, without those of the tied copies that preparation removed.</summary>
    public Dictionary<string, Tensor> Gradients =>
        Expected
            .Where(pair => pair.Key.StartsWith(GradientPrefix, StringComparison.Ordinal))
            .Select(pair => KeyValuePair.Create(pair.Key[GradientPrefix.Length..], pair.Value))
            .Where(pair => Graph.Index.InitializerOf(pair.Key) is not null)
            .ToDictionary();

    /// <summary>Returns the norm of a difference, relative to the expected norm. Expected elements that are NaN are not compared.</summary>
    public static double Error(Tensor actual, Tensor expected, double minNorm = 0)
    {
        Assert.Equal(expected.shape, actual.shape);
        var difference = (actual.detach().cpu() - expected).masked_fill(expected.isnan(), 0);
        return Norm(difference) / Math.Max(minNorm, Norm(expected.nan_to_num()));
    }

    public static double Norm(Tensor x) =>
        x.to(ScalarType.Float64).square().sum().sqrt().ToDouble();

    /// <summary>Runs the forward and the backward pass, and returns the output.</summary>
    public Tensor Differentiate(bool training = false)
    {
        var output = Compiled.Run(Inputs, training)[0];
        (output * Expected["seed"].to(output.device)).sum().backward();
        return output;
    }

    public void Dispose()
    {
        Compiled.Dispose();
        _scope.Dispose();
    }
}
