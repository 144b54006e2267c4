using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Jobs.Scoring;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Core.Work;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Jobs;
using OrleansMl.Engines.Torch.Tests.Acceleration;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Engines.Torch.Tests.Inference;

/// <summary>Scores on <see cref="StrictAccelerator"/>, and compares the results with ONNX Runtime's.</summary>
public sealed class BatchScoringTests : IDisposable
{
    private const string Label = "output_features: [{ name: label, type: category }]\n";
    private const string Trainer = "trainer: { epochs: 1, batch_size: 20 }\n";

    private readonly TrainingBench _bench = new();
    private readonly List<long> _passes = [];

    [Theory]
    [InlineData("photos")]
    [InlineData("texts")]
    [InlineData("cnn")]
    [InlineData("transformer")]
    public void A_model_gives_the_served_outputs_on_the_device(string name)
    {
        var (model, inputs) = Create(name);

        var scored = Score(model, Gpu(), inputs, inputs, inputs);

        Assert.All(scored, batch => AssertServed(model, inputs, batch, warning: null));
        Assert.Equal(3 * inputs[0].Shape[0], _passes.Sum());
    }

    [Fact]
    public void A_batch_is_halved_until_it_fits_and_a_model_that_never_fits_runs_on_the_CPU()
    {
        var (model, inputs) = Create("cnn");

        AssertServed(model, inputs, Score(model, Gpu(maxRows: 5), inputs)[0], warning: null);
        Assert.Equal([4L, 4, 4, 4], _passes);
        AssertServed(
            model,
            inputs,
            Score(model, Gpu(maxRows: 0), inputs)[0],
            "m@1 ran on the CPU instead of the GPU, because it does not fit in the GPU's memory."
        );
    }

    [Fact]
    public void A_device_error_fails_the_job_instead_of_its_rows()
    {
        var (model, inputs) = Create("photos");

        Assert.Throws<AcceleratorFailureException>(() =>
            Score(model, Gpu(maxRows: 0, "CUDA error: unspecified launch failure"), inputs)
        );
    }

    [Fact]
    public void A_token_past_the_vocabulary_is_rejected_without_reaching_the_device()
    {
        var (model, inputs) = Create("transformer");
        var ids = inputs[0].Data.ToArray();
        MemoryMarshal.Cast<byte, long>(ids.AsSpan())[1] = 1_000_000;

        var scored = Score(
            model,
            Gpu(),
            [inputs[0] with { Data = ids }, .. inputs.Skip(1)],
            inputs
        );

        Assert.NotNull(scored[0].Rejection);
        AssertServed(model, inputs, scored[1], warning: null);
        Assert.Equal(inputs[0].Shape[0], _passes.Sum());
    }

    [Fact]
    public void A_device_whose_first_batch_differs_is_not_used()
    {
        var (model, inputs) = Create("photos");
        var other = RandomEncoders.WriteImageEncoder(_bench.NewPath(), seed: 5);
        using var device = new GpuGraph(
            InferenceGraph.TryRead(() => File.OpenRead(other), model.Signature, [], out _)!,
            new MicroBatcher(StrictAccelerator.Open())
        );
        using var session = TrainingBench.Reference.Load(model.OnnxPath, model.Signature);

        var outputs = ((IOffloadingSession)session).RunOn(device, inputs, []);

        GoldenCheck.Verify(outputs, new GoldenSample(inputs, session.Run(inputs, [])));
        Assert.StartsWith(
            "its output 'embedding' on the GPU differs from ONNX Runtime's: expected",
            device.Obstacle
        );
    }

    [Fact]
    public void Trees_run_on_the_CPU_and_say_why_on_a_GPU_slot()
    {
        var (model, inputs) = Create("trees");

        AssertServed(model, inputs, Score(model, gpu: null, inputs)[0], warning: null);
        Assert.Contains("TreeEnsemble", Score(model, Gpu(), inputs)[0].Warning);
        Assert.Empty(_passes);
    }

    public void Dispose() => _bench.Dispose();

    private static void AssertServed(
        ScoringModel model,
        IReadOnlyList<InferenceTensor> inputs,
        BatchScored batch,
        string? warning
    )
    {
        Assert.Equal((null, warning), (batch.Rejection, batch.Warning));
        using var session = TrainingBench.Reference.Load(model.OnnxPath, model.Signature);
        var (expected, actual) = (
            session.Run(inputs, []),
            TensorFile.Read(File.ReadAllBytes(batch.Path))
        );

        Assert.Equal(
            expected.Select(output => (output.Name, output.Datatype)),
            actual.Select(output => (output.Name, output.Datatype))
        );
        foreach (var (served, scored) in expected.Zip(actual))
        {
            Assert.Equal(served.Shape, scored.Shape);
            if (served.Datatype != "FP32")
            {
                Assert.Equal(served.Data.ToArray(), scored.Data.ToArray());
                continue;
            }

            // The engines add in different orders, and the random encoder sums pixels into the thousands.
            var numbers = TensorValues.Numbers(served);
            var allowed = 1e-5 * Math.Max(1, numbers.Max(Math.Abs));
            Assert.Equal(numbers, TensorValues.Numbers(scored), (a, b) =>
                Math.Abs(a - b) <= allowed
            );
        }
    }

    private static (ScoringModel, IReadOnlyList<InferenceTensor>) Encoder(
        string path,
        Func<int, byte[]> cell
    )
    {
        const int Rows = 10;
        var signature = TrainingBench.Reference.ReadSignature(path);
        var input = new InferenceTensor
        {
            Name = signature.Inputs[0].Name,
            Datatype = "BYTES",
            Shape = [Rows, 1],
            Data = TensorValues.OfBytes([.. Enumerable.Range(0, Rows).Select(cell)]),
        };
        return (new ScoringModel(new("m", 1), path, signature), [input]);
    }

    private (ScoringModel Model, IReadOnlyList<InferenceTensor> Inputs) Create(string name) =>
        name switch
        {
            "photos" => Encoder(RandomEncoders.WriteImageEncoder(_bench.NewPath()), row =>
                RandomEncoders.Photo(row % 3, row)
            ),
            "texts" => Encoder(RandomEncoders.WriteTextEncoder(_bench.NewPath()), row =>
                System.Text.Encoding.UTF8.GetBytes(RandomEncoders.Sentence(row % 3, row))
            ),
            "cnn" => Train(
                Examples.Corners(40, 20, 20),
                "input_features: [{ name: image, type: image, encoder: { type: cnn, channels: [4] } }]\n"
                    + Label
                    + Trainer
            ),
            "transformer" => Train(
                TinyGraph.Texts(new MemoryDataset(40, 10, 10)),
                "input_features: all\nstart_from: imported\n" + Label + Trainer,
                TinyGraph.Encoder(3).Import(_bench)
            ),
            _ => Train(
                Examples.Customers(60, 10, 10),
                "input_features: [{ name: age, type: number }]\noutput_features: [{ name: spent, type: number }]\nmodel_type: trees\ntrees: { num_iterations: 2, min_data_in_leaf: 4 }"
            ),
        };

    private (ScoringModel, IReadOnlyList<InferenceTensor>) Train(
        MemoryDataset data,
        string config,
        StartInput? start = null
    )
    {
        using var observer = new RecordingObserver();
        var outcome = _bench.Train(
            data,
            $"model: m\ndataset: memory\n{config}",
            observer,
            start: start
        );
        return (
            new ScoringModel(new("m", 1), outcome.OnnxPath, outcome.Signature!),
            GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath)).Inputs
        );
    }

    /// <summary>Returns a device that fails with an error of LibTorch's for larger batches, and records the others.</summary>
    private TorchTrainingOptions Gpu(
        long maxRows = long.MaxValue,
        string error = "CUDA out of memory."
    )
    {
        var strict = StrictAccelerator.Options;
        return strict with
        {
            AfterForward = rows =>
            {
                strict.AfterForward!(rows);
                if (rows > maxRows)
                    throw new TorchError(error);
                _passes.Add(rows);
            },
        };
    }

    private List<BatchScored> Score(
        ScoringModel model,
        TorchTrainingOptions? gpu,
        params IReadOnlyList<InferenceTensor>[] batches
    )
    {
        var requests = batches
            .Select(_ => new BatchRequested(model.Version, _bench.NewPath()))
            .ToList();
        foreach (var (request, inputs) in requests.Zip(batches))
            File.WriteAllBytes(request.Path, TensorFile.Write(inputs));

        var silo = new Silo(new(requests));
        using var observer = new RecordingObserver();
        var job = new BatchScoringJob
        {
            Models = [model],
            Device = gpu is null ? "cpu:0" : "cuda:0",
            Cores = 2,
        };
        new BatchScoringRunner(TrainingBench.Reference, gpu).Run(job, observer, silo);
        return requests.ConvertAll(request =>
            silo.Received.OfType<BatchScored>().Single(batch => batch.Path == request.Path)
        );
    }

    private sealed class TorchError(string message) : ExternalException(message);

    private sealed class Silo(ConcurrentQueue<BatchRequested> requests) : IScoringBatches
    {
        public ConcurrentQueue<JobMessage> Received { get; } = new();

        public BatchRequested? Take(CancellationToken cancellationToken) =>
            requests.TryDequeue(out var request) ? request : null;

        public void Send(JobMessage message) => Received.Enqueue(message);
    }
}
