using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Work;
using OrleansMl.Engines.Onnx;

namespace OrleansMl.Silo.Doctor;

/// <summary>Runs each kind of work that a GPU can do, on a GPU or on <see cref="TestTrainings.Cpu"/>. Only one may run at a time.</summary>
internal sealed class GpuWorkloads(TestTrainings trainings, string scratch, TimeProvider time)
{
    private const int ExplainedRows = 8;

    private TestModel? _network;
    private string? _packagePath;

    private IInferenceEngine Engine => trainings.Services.GetRequiredService<IInferenceEngine>();

    private ScoringModel Encoder => field ??= WriteEncoder();

    public async Task<Measurement> TrainAsync(string device, CancellationToken cancellationToken)
    {
        var model =
            device == TestTrainings.Cpu
                ? await GetNetworkAsync(cancellationToken)
                : await trainings.TrainNetworkAsync(device, cancellationToken);
        return model.Measurement;
    }

    public async Task<Measurement> ScoreAsync(string device, CancellationToken cancellationToken)
    {
        var path = Path.Combine(scratch, "batch.tensors");
        await File.WriteAllBytesAsync(
            path,
            TensorFile.Write(DiagnosticGraph.CreateBatch()),
            cancellationToken
        );
        return await RunAsync(new ScoringCheckJob(Encoder, path), device, cancellationToken);
    }

    public async Task<Measurement> ExplainAsync(string device, CancellationToken cancellationToken)
    {
        var network = await GetNetworkAsync(cancellationToken);
        var rows = TestDatasets.ReadImages(network.Job.Dataset, ExplainedRows);
        var request = new GradientRequest
        {
            Rows = rows,
            Background = rows,
            Output = "label",
            Classes = [.. rows.Targets.Select(label => (int)label)],
            Steps = 8,
            Images = ExplainedRows,
        };
        var analysis = new AnalysisJob
        {
            Name = GradientRequest.Analysis,
            RequestPath = Path.Combine(scratch, "gradients.json"),
            Training = network.Job,
            OnnxPath = network.Outcome.OnnxPath,
            WeightsPath = network.Outcome.WeightsPath,
        };

        await File.WriteAllBytesAsync(
            analysis.RequestPath,
            JsonSerializer.SerializeToUtf8Bytes(request, ContractsJson.Options),
            cancellationToken
        );
        return await RunAsync(new GradientCheckJob(analysis), device, cancellationToken);
    }

    public async Task<Measurement> SimulateAsync(string device, CancellationToken cancellationToken)
    {
        _packagePath ??= await PackageAsync(cancellationToken);
        return await RunAsync(new LocalTrainingCheckJob(_packagePath), device, cancellationToken);
    }

    /// <summary>Loads the encoder as a silo does, and returns how it runs.</summary>
    public async Task<(
        Measurement Measurement,
        IReadOnlyDictionary<string, int>? CpuNodes
    )> ServeAsync(string device, CancellationToken cancellationToken)
    {
        // A driver that hangs cannot be interrupted, so only the wait is canceled.
        return await Task.Run(Serve, cancellationToken).WaitAsync(cancellationToken);

        (Measurement, IReadOnlyDictionary<string, int>?) Serve()
        {
            var batch = DiagnosticGraph.CreateBatch();
            var options = new AcceleratorLoadOptions(device) { MaxRows = DiagnosticGraph.Rows };
            using var session =
                device == TestTrainings.Cpu
                    ? Engine.Load(Encoder.OnnxPath, Encoder.Signature)
                    : trainings
                        .Services.GetRequiredService<IAcceleratorEngine>()
                        .Load(Encoder.OnnxPath, Encoder.Signature, options);

            var measurement = Measurement.Take(time, DiagnosticGraph.Rows, () =>
                MemoryMarshal.Cast<byte, float>(session.Run(batch, [])[0].Data.Span).ToArray()
            );
            return (measurement, (session as IAcceleratorSession)?.CpuNodes);
        }
    }

    private ScoringModel WriteEncoder()
    {
        var path = Path.Combine(scratch, "encoder.onnx");
        DiagnosticGraph.Write(path);
        return new ScoringModel(new ModelVersionId("doctor", 1), path, Engine.ReadSignature(path));
    }

    // The node's other checks have trained it too, but they competed for the CPU.
    private async Task<TestModel> GetNetworkAsync(CancellationToken cancellationToken) =>
        _network ??= await trainings.TrainNetworkAsync(TestTrainings.Cpu, cancellationToken);

    private async Task<string> PackageAsync(CancellationToken cancellationToken)
    {
        var files = (await GetNetworkAsync(cancellationToken)).Outcome;
        var job = new PackageJob
        {
            Start = new WarmStartInput
            {
                Version = "doctor@1",
                OnnxPath = files.OnnxPath,
                WeightsPath = files.WeightsPath,
            },
        };
        var outcome = await trainings.RunAsync<PackageOutcome>(
            job,
            TestTrainings.Cpu,
            cancellationToken
        );
        return outcome.PackagePath;
    }

    private async Task<Measurement> RunAsync(
        AcceleratorCheckJob job,
        string device,
        CancellationToken cancellationToken
    )
    {
        var outcome = await trainings.RunAsync<AcceleratorCheckOutcome>(
            job with
            {
                IsReference = device == TestTrainings.Cpu,
            },
            device,
            cancellationToken
        );

        // After a fallback, the results are the CPU's own, and would agree.
        return outcome.Fallback is { } fallback
            ? throw new AcceleratorFailureException(fallback)
            : outcome.ToMeasurement(
                await File.ReadAllBytesAsync(outcome.ValuesPath, cancellationToken)
            );
    }
}
