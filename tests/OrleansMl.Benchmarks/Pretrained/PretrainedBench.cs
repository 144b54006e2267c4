using OrleansMl.Benchmarks.Operations;
using OrleansMl.Benchmarks.Reports;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>Measures photos and text with pretrained models, beside Pillow, PyTorch and transformers.</summary>
internal static class PretrainedBench
{
    public const string TorchScript = "pretrained_torch.py";

    public static string TorchScriptPath { get; } =
        Path.Combine(AppContext.BaseDirectory, "peers", TorchScript);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        if (
            await PythonPeer.FindProblemAsync(
                options,
                ["torchvision", "transformers", "onnx"],
                cancellationToken
            ) is
            { } problem
        )
            return BenchReport.Skipped("pretrained models", problem);

        var parts = new SortedDictionary<string, ReportsPart>(StringComparer.Ordinal)
        {
            ["decode"] = PhotoParts.DecodeAsync,
            ["frozen"] = PhotoParts.FrozenAsync,
            ["memory"] = PhotoParts.MemoryAsync,
            ["embeddings"] = TextParts.EmbeddingsAsync,
            ["entities"] = EntitiesPart.RunAsync,
            ["int8"] = TextParts.QuantizeAsync,
            ["versions"] = SharedBasePart.RunAsync,
        };
        return await ReportsBench.RunPartsAsync(parts, options, cancellationToken);
    }

    /// <summary>Imports a dataset and trains the model <c>classifier</c> on it.</summary>
    public static async Task TrainAsync(
        BenchSilo silo,
        string[] import,
        string config,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(silo.Folder, "classifier.yaml");
        await File.WriteAllTextAsync(
            path,
            $"model: classifier\ndataset: examples\n{config}",
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", "examples", .. import], cancellationToken);
        await silo.OmlAsync(["train", path, "--follow"], cancellationToken);
    }

    /// <summary>Starts a silo with empty caches, and imports the model <c>encoder</c>.</summary>
    public static async Task<BenchSilo> StartAsync(
        string[] import,
        CancellationToken cancellationToken
    )
    {
        var silo = await BenchSilo.StartInAsync(
            keptFolder: null,
            BenchSilo.AllRoles,
            [],
            cancellationToken
        );
        try
        {
            await silo.OmlAsync(["model", "import", "encoder", .. import], cancellationToken);
            return silo;
        }
        catch
        {
            await silo.DisposeAsync();
            throw;
        }
    }
}
