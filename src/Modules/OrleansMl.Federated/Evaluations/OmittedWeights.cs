using System.Runtime.InteropServices;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Evaluations;

/// <summary>Derives the weights with which any device predicts as an app without the job's new inputs does.</summary>
internal sealed class OmittedWeights(RoundFiles files)
{
    /// <summary>Stores the weights, in a file of the same size.</summary>
    public async Task<ArtifactId> StoreAsync(
        PreparedModel start,
        ArtifactId weights,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        var path = await WriteAsync(
            start.Package!,
            start.Added!,
            weights,
            folder,
            cancellationToken
        );
        return (await files.PutAsync(path, cancellationToken)).Id;
    }

    /// <summary>Writes the weights into a folder, and returns their path.</summary>
    public async Task<string> WriteAsync(
        DevicePackage package,
        AddedFeatures added,
        ArtifactId weights,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        using var template = await files.AcquireAsync(package.Onnx, cancellationToken);
        using var from = await files.AcquireAsync(weights, cancellationToken);
        var to = folder.File("without-new.safetensors");
        await DedicatedThread.RunAsync(
            () =>
            {
                Write(template.Path, added, from.Path, to);
                return true;
            },
            cancellationToken
        );
        return to;
    }

    private static void Write(string template, AddedFeatures added, string from, string to)
    {
        using var onnx = File.OpenRead(template);
        var plan = PlanFile.Find(onnx)!;
        var layer = ModelGrowth.FirstLayerOf(plan)!.Value;
        var file = SafetensorsFile.Read(from);
        var weights = file.Get(layer.Weights).AsSingles().ToArray();
        var biases = file.Get(layer.Biases).AsSingles().ToArray();
        ModelGrowth.Omit(plan, added, weights, biases);

        using var source = SafetensorsSource.Open(from);
        using var target = SafetensorsTarget.Create(to, source);
        foreach (var entry in target.Header.Entries)
            target.Write(
                entry,
                0,
                entry.Name == layer.Weights ? MemoryMarshal.AsBytes(weights.AsSpan())
                    : entry.Name == layer.Biases ? MemoryMarshal.AsBytes(biases.AsSpan())
                    : file.Get(entry.Name).Data.Span
            );
    }
}
