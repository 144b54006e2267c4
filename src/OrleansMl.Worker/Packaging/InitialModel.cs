using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Worker.Packaging;

/// <summary>Writes the model that a job's devices start from, if it is not a version's own.</summary>
internal static class InitialModel
{
    /// <summary>Returns the files of the declared model, of the version made additive or grown, or of the version itself.</summary>
    public static StartInput Of(PackageJob job)
    {
        var declared = job.Declared is null ? null : PlanFile.Read(job.Declared.Plan);
        if (job.Start is null)
            return Write(job, declared!, Initialize(declared!, job.Seed, job.Declared!.Biases));
        if (job.Start is not WarmStartInput start || job is { Newton: null, Declared: null })
            return job.Start;

        var plan = StartWeights.Read(start)!.Plan;
        var file = SafetensorsFile.Read(start.WeightsPath);
        Func<string, float[]> read = name => file.Get(name).AsSingles().ToArray();
        if (job.Newton is not null)
            (plan, read) = MakeAdditive(job, plan, read);
        if (declared is null)
            return Write(job, plan, [.. ParameterNames.Of(plan).Select(each => read(each.Name))]);

        var grown = ModelGrowth.Plan(plan, declared.Inputs);
        return Write(job, grown, ModelGrowth.Widen(plan, grown, read));
    }

    private static (ModelPlan Plan, Func<string, float[]> Read) MakeAdditive(
        PackageJob job,
        ModelPlan linear,
        Func<string, float[]> read
    )
    {
        var (weights, biases) = AdditiveModels.Convert(linear, read);

        // Random weights would remain wherever no device has an example.
        if (job.IsUntrained)
        {
            Array.Clear(weights);
            Array.Clear(biases);
        }

        var plan = AdditiveModels.Plan(linear);
        var layer = ModelGrowth.FirstLayerOf(plan)!.Value;
        return (plan, name => name == layer.Weights ? weights : biases);
    }

    /// <summary>Draws the hidden layers as PyTorch does. The output layer starts at the base rate.</summary>
    private static List<float[]> Initialize(ModelPlan plan, long seed, IReadOnlyList<float> biases)
    {
        var random = new SplitMix64((ulong)seed);
        List<float[]> arrays = [];
        var bound = 0.0;
        foreach (var tensor in ParameterNames.OfLayers(ParameterNames.Combiner, plan.Combiner))
        {
            if (tensor.Shape is [_, var inputs])
                bound = 1 / Math.Sqrt(inputs);
            var values = new float[tensor.Elements];
            for (var i = 0; i < values.Length; i++)
                values[i] = (float)(bound * ((2 * random.NextDouble()) - 1));
            arrays.Add(values);
        }
        return [.. arrays, new float[biases.Count * plan.CombinerWidth], [.. biases]];
    }

    private static WarmStartInput Write(
        PackageJob job,
        ModelPlan plan,
        IReadOnlyList<float[]> arrays
    )
    {
        List<NamedParameter> parameters =
        [
            .. ParameterNames
                .Of(plan)
                .Zip(arrays, (spec, values) => new NamedParameter(spec.Name, spec.Shape, values)),
        ];
        var folder = new PackageFolder(job.ScratchDirectory);
        var onnx = folder.Store(stream => OnnxExporter.Write(plan, parameters, stream));
        return new()
        {
            Version = job.Start?.Version ?? "the declared model",
            OnnxPath = Path.Combine(job.ScratchDirectory, onnx.Sha256.Hex),
            WeightsPath = Path.Combine(job.ScratchDirectory, folder.Store(parameters).Sha256.Hex),
        };
    }
}
