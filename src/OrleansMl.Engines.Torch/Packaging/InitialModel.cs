using OrleansMl.Core.Federated.Tables;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Packaging;

/// <summary>Writes the model that a job's devices start from, if it is not a version's own.</summary>
internal static class InitialModel
{
    /// <summary>Returns the files of the declared model, of the version made additive, or of the version itself.</summary>
    public static StartInput Of(PackageJob job)
    {
        if (job.Declared is { } declared)
        {
            var plan = PlanFile.Read(declared.Plan);
            return Write(job, plan, Initialize(plan, job.Seed, declared.Biases));
        }
        if (job is not { Newton: not null, Start: WarmStartInput start })
            return job.Start!;

        var linear = StartWeights.Read(start)!.Plan;
        var file = SafetensorsFile.Read(start.WeightsPath);
        var (weights, biases) = AdditiveModels.Convert(linear, name =>
            file.Get(name).AsSingles().ToArray()
        );

        // Random weights would remain wherever no device has an example.
        if (job.IsUntrained)
        {
            Array.Clear(weights);
            Array.Clear(biases);
        }
        return Write(job, AdditiveModels.Plan(linear), [weights, biases]);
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

    private static WarmStartInput Write(PackageJob job, ModelPlan plan, List<float[]> arrays)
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
