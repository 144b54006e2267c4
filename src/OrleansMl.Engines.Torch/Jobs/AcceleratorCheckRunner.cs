using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Reports.Explanations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Reports;
using OrleansMl.Engines.Torch.Reports.Explanations;
using OrleansMl.Engines.Torch.Simulation;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Jobs;

/// <summary>Runs each kind of <see cref="AcceleratorCheckJob"/> through the classes that do the real work.</summary>
public sealed class AcceleratorCheckRunner(
    IInferenceEngine engine,
    TimeProvider time,
    TorchTrainingOptions? options = null
)
{
    private readonly TorchTrainingOptions _options = options ?? new();

    /// <summary>Measures bulk inference.</summary>
    public AcceleratorCheckOutcome Run(ScoringCheckJob job) => TorchProcess.Run(job, () =>
        {
            var inputs = TensorFile.Read(File.ReadAllBytes(job.InputsPath));
            var gpu = job.IsReference
                ? null
                : new MicroBatcher(_options.OpenDevice(job.Device), _options.AfterForward);
            using var model = new BulkModel(engine, job.Model, outputs: [], gpu);

            var measurement = Measurement.Take(time, (int)inputs[0].Shape[0], () =>
                [
                    .. model
                        .Run(inputs)
                        .Where(output => output.Datatype == "FP32")
                        .SelectMany(output =>
                            MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray()
                        ),
                ]
            );
            return Write(job, measurement) with { Fallback = model.Warning };
        });

    /// <summary>Measures a report's gradients.</summary>
    public AcceleratorCheckOutcome Run(GradientCheckJob job, ITrainingObserver observer) =>
        TorchProcess.Run(job, () =>
        {
            var analysis = job.OnSameSlot(job.Analysis);
            var budget = MemoryBudget.Of(analysis, _options.DatasetMemoryShare);
            var context = new AnalysisContext(
                analysis,
                observer,
                time,
                budget,
                _options.OpenDevice
            );
            var request = JsonSerializer.Deserialize<GradientRequest>(
                File.ReadAllBytes(analysis.RequestPath),
                ContractsJson.Options
            )!;

            var measurement = Measurement.Take(time, request.Classes.Count, () =>
                [
                    .. GradientAnalysis
                        .Run(context, request)
                        .Rows.SelectMany(row => row.Pixels, (_, value) => (float)value),
                ]
            );
            return Write(job, measurement);
        });

    /// <summary>Measures a simulated device's local training.</summary>
    /// <param name="job">The job.</param>
    /// <param name="measure">Trains with the device SDK. It gets the package on the job's device, or null for the reference.</param>
    public AcceleratorCheckOutcome Run(
        LocalTrainingCheckJob job,
        Func<GpuPackage?, Measurement> measure
    ) => TorchProcess.Run(job, () =>
        {
            using var package = job.IsReference
                ? null
                : new GpuPackage(
                    Path.GetDirectoryName(job.PackagePath)!,
                    _options.OpenDevice(job.Device),
                    _options.AfterForward
                );
            return Write(job, measure(package)) with
            {
                Fallback = package?.Warnings is [var first, ..] ? first : null,
            };
        });

    private static AcceleratorCheckOutcome Write(AcceleratorCheckJob job, Measurement measurement)
    {
        var folder = Directory.CreateDirectory(job.ScratchDirectory);
        var path = Path.Combine(folder.FullName, "values.f32");
        File.WriteAllBytes(path, MemoryMarshal.AsBytes(measurement.Values.AsSpan()));
        return new AcceleratorCheckOutcome(path, measurement.ExamplesPerSecond);
    }
}
