using System.Runtime;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.ML;
using Microsoft.ML.Data;
using Microsoft.ML.OnnxRuntime;
using Orleans.TestingHost;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Testing;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>The process's CPU time per typed prediction in a grain, against ML.NET's <c>PredictionEngine</c> on the same ONNX file.</summary>
internal static class TypedBench
{
    private const string Unit = "CPU µs";
    private const int MaxWarmUps = 20;

    public static Parcel[] Parcels { get; } = Draw(2_000);

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        var builder = new InProcessTestClusterBuilder(1).AddOrleansMl();
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSiloHost((_, host) => host.Logging.ClearProviders());
        await using var cluster = builder.Build();
        await cluster.DeployAsync(cancellationToken);
        var services = cluster.GetSiloServiceProvider();
        var (ours, ml) = (services.GetRequiredService<OrleansMlContext>(), new MLContext(seed: 1));
        var data = ml.Data.LoadFromEnumerable(Parcels);
        var folder = Directory.CreateTempSubdirectory("oml-typed-");
        try
        {
            var network = await ours.TrainAsync(
                Parcels,
                parcel => parcel.Label,
                "network",
                new()
                {
                    Kind = ModelKind.Network,
                    Iterations = 3,
                    TrackOutcomes = false,
                },
                cancellationToken
            );
            var fastTree = ml
                .Transforms.Categorical.OneHotEncoding("OneHot", nameof(Parcel.Carrier))
                .Append(
                    ml.Transforms.Concatenate(
                        "Features",
                        nameof(Parcel.Weight),
                        nameof(Parcel.Distance),
                        nameof(Parcel.Price),
                        "OneHot"
                    )
                )
                .Append(ml.BinaryClassification.Trainers.FastTree())
                .Fit(data);
            var export = Path.Combine(folder.FullName, "export.onnx");
            await using (var file = File.Create(export))
                ml.Model.ConvertToOnnx(fastTree, data, file);
            var trees = await cluster
                .Client.GetGrain<IModelImportGrain>("trees")
                .ImportOnnxAsync([export], cancellationToken: cancellationToken);

            var networkFile = await DownloadAsync(
                await cluster
                    .Client.GetGrain<IModelVersionGrain>($"{network.Run.Version}")
                    .GetAsync(cancellationToken)
            );
            using var onNetwork = ml.Model.CreatePredictionEngine<Parcel, NetworkOutput>(
                ml.Transforms.ApplyOnnxModel(["Label_probability"], Inputs, networkFile).Fit(data)
            );
            using var onTrees = ml.Model.CreatePredictionEngine<Parcel, TreesOutput>(
                ml.Transforms.ApplyOnnxModel(
                        ["Probability.output"],
                        Inputs,
                        await DownloadAsync(trees)
                    )
                    .Fit(data)
            );
            using var native = ml.Model.CreatePredictionEngine<Parcel, NativeOutput>(fastTree);

            var grain = cluster.Client.GetGrain<ITypedBenchGrain>(0);
            List<BenchRow> rows =
            [
                await CompareAsync(
                    "network, same ONNX file",
                    grain,
                    "network",
                    parcel => onNetwork.Predict(parcel).Probability[0],
                    options
                ),
                await CompareAsync(
                    "trees, same ONNX file",
                    grain,
                    "trees",
                    parcel => onTrees.Predict(parcel).Probability[0],
                    options
                ),
                WithoutGoal(
                    await CompareAsync(
                        "trees, native FastTree",
                        grain,
                        "trees",
                        parcel => native.Predict(parcel).Probability,
                        options
                    )
                ),
            ];
            rows.Add(MeasureRuntimeAlone(await DownloadAsync(trees), options));
            await ours.TrackOutcomesAsync("trees", cancellationToken);
            rows.Add(
                WithoutGoal(
                    await CompareAsync(
                        "trees with outcome tracking, same ONNX file",
                        grain,
                        "trees",
                        parcel => onTrees.Predict(parcel).Probability[0],
                        options
                    )
                )
            );
            return new BenchReport(BenchReport.DescribeMachine(), rows);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        async Task<string> DownloadAsync(ModelVersionSnapshot? version)
        {
            var path = Path.Combine(folder.FullName, $"{Guid.NewGuid():N}.onnx");
            await using var stored = await services
                .GetRequiredService<IArtifactStore>()
                .OpenReadAsync(version!.Onnx, null, cancellationToken);
            await using var file = File.Create(path);
            await stored.CopyToAsync(file, cancellationToken);
            return path;
        }
    }

    private static string[] Inputs =>
        [
            nameof(Parcel.Weight),
            nameof(Parcel.Distance),
            nameof(Parcel.Price),
            nameof(Parcel.Carrier),
        ];

    // The lower bound for any server of this file: inputs that are built once, and no checks.
    private static BenchRow MeasureRuntimeAlone(string path, BenchOptions options)
    {
        using var settings = new SessionOptions { IntraOpNumThreads = 1 };
        using var session = new InferenceSession(path, settings);
        using var run = new RunOptions();
        using var number = OrtValue.CreateTensorValueFromMemory<float>([300], [1, 1]);
        using var text = OrtValue.CreateTensorWithEmptyStrings(
            OrtAllocator.DefaultInstance,
            [1, 1]
        );
        text.StringTensorSetElementAt("Owl", 0);

        var (count, began) = (options.Scaled(100_000, min: 100), Environment.CpuUsage.TotalTime);
        var (names, values) = (Inputs, new[] { number, number, number, text });
        for (var i = 0; i < count; i++)
            session.Run(run, names, values, session.OutputNames).Dispose();
        return BenchRow.Measured(
            "trees, ONNX Runtime alone",
            Unit,
            (Environment.CpuUsage.TotalTime - began).TotalMicroseconds / count
        );
    }

    private static BenchRow WithoutGoal(BenchRow row) => row with { Goal = "none", Met = true };

    private static async Task<BenchRow> CompareAsync(
        string name,
        ITypedBenchGrain grain,
        string model,
        Func<Parcel, float> peer,
        BenchOptions options
    )
    {
        var count = options.Scaled(20_000, min: 100);
        List<double> ours = [];
        List<double> theirs = [];

        // The JIT compiler optimizes in the background, and its CPU time would count for whichever side is running.
        var warmUps = 0;
        while (ours.Count < options.Rounds)
        {
            var compiled = JitInfo.GetCompilationTime();
            var began = Environment.CpuUsage.TotalTime;
            var sum = await grain.PredictAsync(model, count);
            var between = Environment.CpuUsage.TotalTime;
            var expected = Enumerable
                .Range(0, count)
                .Sum(i => (double)peer(Parcels[i % Parcels.Length]));
            var ended = Environment.CpuUsage.TotalTime;
            if (Math.Abs(sum - expected) > 1e-4 * count)
                throw new InvalidOperationException(
                    $"{name}: the probabilities sum to {sum}, but to {expected} in ML.NET."
                );

            var isCompiling = JitInfo.GetCompilationTime() - compiled > (ended - began) / 100;
            if (isCompiling && !options.IsSmokeTest && ++warmUps < MaxWarmUps)
                continue;

            ours.Add((between - began).TotalMicroseconds / count);
            theirs.Add((ended - between).TotalMicroseconds / count);
        }
        return BenchRow.Against(name, Unit, ours, theirs, largerIsBetter: false);
    }

    private static Parcel[] Draw(int count)
    {
        var random = new Random(1);
        string[] carriers = ["Kite", "Owl", "Ant"];
        return
        [
            .. from _ in Enumerable.Range(0, count)
            let carrier = random.Next(carriers.Length)
            let weight = random.Next(200) / 10f
            let distance = random.Next(8_000) / 10f
            select new Parcel
            {
                Weight = weight,
                Distance = distance,
                Price = random.Next(10_000) / 100f,
                Carrier = carriers[carrier],
                Label = distance + (10 * weight) + (80 * carrier) + random.Next(300) > 750,
            },
        ];
    }

    internal sealed class Parcel
    {
        public float Weight { get; set; }

        public float Distance { get; set; }

        public float Price { get; set; }

        public string Carrier { get; set; } = "";

        public bool Label { get; set; }
    }

    private sealed class NetworkOutput
    {
        [ColumnName("Label_probability")]
        public float[] Probability { get; set; } = [];
    }

    private sealed class TreesOutput
    {
        public float[] Probability { get; set; } = [];
    }

    private sealed class NativeOutput
    {
        public float Probability { get; set; }
    }
}
