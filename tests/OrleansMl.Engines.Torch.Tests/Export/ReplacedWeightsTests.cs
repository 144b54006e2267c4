using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Federated.Submission;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Export;

/// <summary>A federated round puts its weights into the model file that training exported, without this engine.</summary>
public sealed class ReplacedWeightsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-replaced-");

    public static TheoryData<string> PlanNames => [.. Plans.All.Keys];

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [MemberData(nameof(PlanNames))]
    public void A_file_with_replaced_weights_equals_an_export_of_those_weights(string name)
    {
        var plan = Plans.All[name];
        var (before, after) = (Export(plan, 1), Export(plan, 2));
        var weights = Path.Combine(_folder.FullName, "weights.safetensors");
        new SafetensorsFile([
            .. RandomParameters
                .Of(plan, 2)
                .Select(p => SafetensorsTensor.Of(p.Name, p.Shape, p.Values.Span)),
        ]).Write(weights);
        var replaced = Path.Combine(_folder.FullName, "replaced.onnx");

        OnnxWeights.Write(before, weights, [.. ParameterNames.Of(plan)], replaced);

        Assert.NotEqual(File.ReadAllBytes(before), File.ReadAllBytes(after));
        Assert.Equal(File.ReadAllBytes(after), File.ReadAllBytes(replaced));
    }

    private string Export(ModelPlan plan, int seed)
    {
        var path = Path.Combine(_folder.FullName, $"{seed}.onnx");
        using var file = File.Create(path);
        OnnxExporter.Write(plan, [.. RandomParameters.Of(plan, seed)], file);
        return path;
    }
}
