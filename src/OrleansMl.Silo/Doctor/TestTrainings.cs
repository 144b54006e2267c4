using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Work;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training;
using OrleansMl.Storage;

namespace OrleansMl.Silo.Doctor;

/// <summary>Trains small models with the silo's worker and predicts with its serving engine, all in a temporary folder.</summary>
internal sealed class TestTrainings : IAsyncDisposable
{
    /// <summary>The device of the reference results.</summary>
    public const string Cpu = "cpu:0";

    private const double MinimumAccuracy = 0.9;

    // No dropout and no kinks (ReLU, max pooling), so that every correct device ends with nearly the same weights.
    private const string Network = """
        model: doctor
        dataset: doctor
        input_features:
          - name: image
            type: image
            encoder: { type: cnn, channels: [8, 8], stride: 2, pooling: none, hidden: [32], activation: tanh }
        output_features: [{ name: label, type: category }]
        trainer: { epochs: 4, batch_size: 64, optimizer: { type: sgd, learning_rate: 0.05 } }
        """;

    private const string Trees = """
        model: doctor
        dataset: doctor
        model_type: trees
        input_features: [{ name: x, type: number }]
        output_features: [{ name: label, type: category }]
        trees: { num_iterations: 10 }
        """;

    private readonly SiloConfiguration _configuration;
    private readonly string _scratch;
    private readonly ServiceProvider _services;
    private readonly WorkerDirectories _directories;
    private Task<TrainingJob>? _network;
    private Task<TestModel>? _reference;

    /// <summary>Prepares an artifact store and worker folders of its own, apart from the silo's.</summary>
    public TestTrainings(SiloConfiguration configuration, string scratch)
    {
        _configuration = configuration;
        _scratch = scratch;
        _directories = new WorkerDirectories(scratch);

        var storage = new StorageOptions();
        storage.Database.ConnectionString = $"Data Source={Path.Combine(scratch, "unused.db")}";
        storage.Artifacts.Path = Path.Combine(scratch, "artifacts");
        _services = new ServiceCollection()
            .AddLogging()
            .AddOrleansMlStorage(storage)
            .AddOrleansMlData()
            .AddOnnxEngine(options => configuration.Fill(ConfigurationSections.Onnx, options))
            .BuildServiceProvider();
    }

    /// <summary>The serving engine and the temporary store.</summary>
    public IServiceProvider Services => _services;

    /// <summary>Returns how far two trained models may differ. Rounding accumulates over the steps, and that of TF32 is much coarser.</summary>
    public static double ToleranceOf(WorkerOptions workers) => workers.AllowTf32 ? 2e-2 : 1e-3;

    /// <summary>Trains the reference network on the CPU. Call this before <see cref="CheckGpuAsync"/>, which need not wait for it.</summary>
    public async Task<DoctorCheck> CheckCpuAsync(CancellationToken cancellationToken)
    {
        _network = ImportAsync(Network, TestDatasets.WriteImages, cancellationToken);
        _reference = TrainNetworkAsync(Cpu, cancellationToken);
        return Describe(await _reference, "");
    }

    /// <summary>Trains the same network on a GPU and compares its predictions with the reference's.</summary>
    public async Task<DoctorCheck> CheckGpuAsync(string device, CancellationToken cancellationToken)
    {
        var model = await TrainNetworkAsync(device, cancellationToken);
        var reference = await _reference!;

        var difference = model.Measurement.DifferenceFrom(reference.Measurement);
        var tolerance = ToleranceOf(_configuration.Workers);
        return difference <= tolerance
            ? Describe(model, $", and match the CPU-trained model within {difference:0.0e0}")
            : throw new AcceleratorFailureException(
                $"The model trained on '{device}' does not match the model trained on the CPU. Their predicted probabilities differ by up to {difference:0.0e0}, but the tolerance is {tolerance}. Check the GPU and its driver."
            );
    }

    /// <summary>Trains boosted trees on the CPU.</summary>
    public async Task<DoctorCheck> CheckTreesAsync(CancellationToken cancellationToken)
    {
        var job = ImportAsync(Trees, TestDatasets.WriteTable, cancellationToken);
        await TrainAsync(job, Cpu, cancellationToken);
        return new DoctorCheck("", true, "trained boosted trees in the worker");
    }

    /// <summary>Trains the reference network. Call <see cref="CheckCpuAsync"/> first.</summary>
    public Task<TestModel> TrainNetworkAsync(string device, CancellationToken cancellationToken) =>
        TrainAsync(_network!, device, cancellationToken);

    /// <summary>Runs a job in a new worker.</summary>
    public async Task<TOutcome> RunAsync<TOutcome>(
        WorkerJob job,
        string device,
        CancellationToken cancellationToken
    )
        where TOutcome : WorkerOutcome =>
        (TOutcome)
            await StandaloneWorker.RunAsync(
                _configuration.Workers,
                _directories.NextSocket(),
                job with
                {
                    Device = device,
                    Threads = _configuration.Workers.Threads,
                    ScratchDirectory = _directories.CreateScratch("doctor", 1),
                },
                cancellationToken
            );

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _directories.Dispose();
    }

    private static DoctorCheck Describe(TestModel model, string comparison) =>
        new(
            "",
            true,
            $"{model.Measurement.ExamplesPerSecond:N0} examples per second; predictions match the trained model within {model.ExportDifference:0.0e0}{comparison}"
        )
        {
            ExamplesPerSecond = Math.Round(model.Measurement.ExamplesPerSecond),
        };

    private async Task<TrainingJob> ImportAsync(
        string config,
        Func<string, IReadOnlyList<DatasetSourceFile>> write,
        CancellationToken cancellationToken
    )
    {
        var request = new DatasetImportRequest { Name = "doctor", Files = write(_scratch) };
        var imported = await _services
            .GetRequiredService<IDatasetImporter>()
            .ImportAsync(request, progress: null, cancellationToken);

        // Nothing evicts from this store, so the paths outlive their leases.
        var paths = new List<string>();
        foreach (var shard in imported.Shards)
        {
            using var lease = await _services
                .GetRequiredService<ILocalArtifacts>()
                .AcquireAsync(shard.Artifact, cancellationToken);
            paths.Add(lease.Path);
        }

        return new TrainingJob
        {
            Config = config,
            Dataset = new DatasetManifest
            {
                Id = new DatasetVersionId(request.Name, 1),
                Schema = imported.Schema,
                Shards = imported.Shards,
                Splits = imported.Splits,
                Statistics = imported.Statistics,
                Rows = imported.Shards.Sum(shard => shard.Rows),
                Bytes = imported.Shards.Sum(shard => shard.Bytes),
            },
            ShardPaths = paths,
        };
    }

    private async Task<TestModel> TrainAsync(
        Task<TrainingJob> imported,
        string device,
        CancellationToken cancellationToken
    )
    {
        var job = await imported;
        var outcome = await RunAsync<TrainingOutcome>(job, device, cancellationToken);

        var accuracy = outcome.Evaluations[0].Metrics["accuracy"];
        if (accuracy < MinimumAccuracy)
            throw new AcceleratorFailureException(
                $"The test model reached an accuracy of {accuracy:F2} on device '{device}'. The required minimum is {MinimumAccuracy}."
            );

        var sample = GoldenSample.Parse(
            await File.ReadAllBytesAsync(outcome.GoldenPath, cancellationToken)
        );
        using var session = _services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        var probabilities = session.Run(sample.Inputs, [ModelOutputs.ProbabilitiesName("label")])[
            0
        ];
        var measurement = new Measurement(
            MemoryMarshal.Cast<byte, float>(probabilities.Data.Span).ToArray(),
            outcome.Evaluations[0].Examples * outcome.Progress!.Epochs / outcome.TrainingSeconds
        );
        return new TestModel(job, outcome, measurement, GoldenCheck.Verify(session, sample));
    }
}
