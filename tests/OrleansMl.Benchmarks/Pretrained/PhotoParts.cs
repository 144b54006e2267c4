using System.Diagnostics;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Updates.Images;

namespace OrleansMl.Benchmarks.Pretrained;

/// <summary>The parts of <see cref="PretrainedBench"/> that use photos.</summary>
internal static class PhotoParts
{
    private const string PillowScript = "photos_pillow.py";
    private const int Side = 224;
    private const int Epochs = 10;
    private const string Frozen = ", encoder: { type: pretrained, model: encoder }";

    public static async Task<IReadOnlyList<BenchRow>> DecodeAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var photos = await GenerateAsync(
            options,
            folder,
            options.Scaled(10),
            width: 4000,
            cancellationToken
        );
        var files = Directory.GetFiles(photos, "*.jpg", SearchOption.AllDirectories);
        var resize = new ImageResize(Side, Side);
        List<double> ours = [],
            plain = [],
            draft = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            var began = Stopwatch.GetTimestamp();
            foreach (var file in files)
                ImageDecoder.Decode(
                    await File.ReadAllBytesAsync(file, cancellationToken),
                    file,
                    resize,
                    new byte[resize.Length()]
                );
            ours.Add(files.Length / Stopwatch.GetElapsedTime(began).TotalSeconds);

            var peer = await PythonPeer.RunAsync(
                options,
                PillowScript,
                ["decode", photos, $"{Side}"],
                cancellationToken
            );
            plain.Add(peer.GetProperty("default").GetDouble());
            draft.Add(peer.GetProperty("draft").GetDouble());
        }

        return
        [
            BenchRow.Against(
                "decode and resize a 12-megapixel JPEG",
                "photos/s",
                ours,
                plain,
                largerIsBetter: true
            ),
            BenchRow.Against(
                "the same, against Pillow's draft mode",
                "photos/s",
                ours,
                draft,
                largerIsBetter: true
            ) with
            {
                Goal = "none",
                Met = true,
            },
        ];
    }

    public static async Task<IReadOnlyList<BenchRow>> FrozenAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var count = options.Scaled(1000, min: 50);
        var photos = await GenerateAsync(options, folder, count, width: 500, cancellationToken);
        var encoder = await ExportAsync(options, folder, "resnet", cancellationToken);
        List<double> ours = [],
            theirs = [];
        for (var round = 0; round < options.Rounds; round++)
        {
            await using (var silo = await PretrainedBench.StartAsync(encoder, cancellationToken))
            {
                var began = Stopwatch.GetTimestamp();
                await PretrainedBench.TrainAsync(
                    silo,
                    [photos],
                    Config(Frozen, Epochs),
                    cancellationToken
                );
                ours.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
            }

            // Like the silo, PyTorch may use every core.
            var peer = await Measurement.RunAsync(
                options.Python,
                [PretrainedBench.TorchScriptPath, "train", photos, $"{Epochs}"],
                new Dictionary<string, string>(),
                cancellationToken
            );
            theirs.Add(peer.GetProperty("seconds").GetDouble());
        }

        return
        [
            BenchRow.Against(
                $"{Epochs} epochs on a frozen ResNet-18, {count:N0} photos",
                "s",
                ours,
                theirs,
                largerIsBetter: false,
                "ours includes the dataset's import and the model's registration",
                limit: 0.25
            ),
        ];
    }

    public static async Task<IReadOnlyList<BenchRow>> MemoryAsync(
        BenchOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        // A large encoder would add the same memory to both sides, and hide the growth.
        var encoder = await ExportAsync(options, folder, "small", cancellationToken);
        var count = options.Scaled(2000, min: 50);
        var few = await GenerateAsync(options, folder, count, width: 320, cancellationToken);
        var many = await GenerateAsync(options, folder, 10 * count, width: 320, cancellationToken);
        return
        [
            await CompareAsync("frozen encoder", Config(Frozen, Epochs)),
            await CompareAsync("built-in CNN", Config("", epochs: 1)),
        ];

        async Task<BenchRow> CompareAsync(string name, string config) =>
            BenchRow.Against(
                $"{name}: peak memory for {10 * count:N0} photos",
                "MiB",
                [await PeakAsync(many, config)],
                [await PeakAsync(few, config)],
                largerIsBetter: false,
                $"peer: {count:N0} photos; oml, silo and worker together",
                limit: 1.5
            );

        async Task<double> PeakAsync(string photos, string config)
        {
            await using var silo = await PretrainedBench.StartAsync(encoder, cancellationToken);
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
            var training = PretrainedBench.TrainAsync(silo, [photos], config, cancellationToken);
            var peak = 0L;
            while (!training.IsCompleted && await timer.WaitForNextTickAsync(cancellationToken))
                peak = Math.Max(
                    peak,
                    ProcessTree.ResidentBytesOfChildren(
                        $"{Environment.ProcessId}",
                        $"{silo.ProcessId}"
                    )
                );
            await training;
            return peak >> 20;
        }
    }

    private static string Config(string encoder, int epochs) =>
        $$"""
            input_features: [{ name: image, type: image{{encoder}} }]
            output_features: [{ name: label, type: category }]
            trainer: { epochs: {{epochs}} }
            """;

    private static async Task<string> GenerateAsync(
        BenchOptions options,
        string folder,
        int count,
        int width,
        CancellationToken cancellationToken
    )
    {
        var photos = Path.Combine(folder, $"photos-{count}");
        await PythonPeer.RunAsync(
            options,
            PillowScript,
            ["generate", photos, $"{count}", $"{width}"],
            cancellationToken
        );
        return photos;
    }

    /// <summary>Returns the arguments that import the exported encoder.</summary>
    private static async Task<string[]> ExportAsync(
        BenchOptions options,
        string folder,
        string kind,
        CancellationToken cancellationToken
    )
    {
        await PythonPeer.RunAsync(
            options,
            PretrainedBench.TorchScript,
            ["export_images", folder, kind],
            cancellationToken
        );
        return
        [
            Path.Combine(folder, "model.onnx"),
            "--preprocessing",
            Path.Combine(folder, "steps.yaml"),
        ];
    }
}
