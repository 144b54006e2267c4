using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Graphs.Running;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using TorchSharp;

namespace OrleansMl.Worker.Packaging;

/// <summary>Derives and verifies the files that a federated job's devices train with.</summary>
internal sealed class PackageBuilder
{
    private const int SampleRows = 5;
    private const int SampleTokens = 12;

    /// <summary>Differentiation holds all activations at once, so a model that needs more than this per example is tested on fewer rows.</summary>
    private const long LargeExampleBytes = 16 << 20;
    private const int FewSampleRows = 3;

    /// <summary>The memory of ONNX Runtime itself and of its sessions' graphs.</summary>
    private const long RuntimeBytes = 48 << 20;

    /// <summary>A device holds a frozen tensor as it is stored, and packed for the forward and the backward pass.</summary>
    private const int FrozenCopies = 3;

    /// <summary>A device holds a trained tensor's downloaded and current values, its gradient, the update and their encodings.</summary>
    private const int TrainedCopies = 8;

    private readonly PackagePlan _plan;
    private readonly NewtonLayout? _newton;
    private readonly ReferenceModel _reference;
    private readonly PackageFolder _folder;
    private readonly ServedTemplate _template;
    private readonly LossGraph _forward;
    private readonly FrozenTensors _frozen;
    private readonly PackageGraphs _graphs;
    private readonly IReadOnlyList<NamedParameter> _weights;
    private readonly IReadOnlyList<InferenceTensor> _weightInputs;

    private PackageBuilder(
        PackagePlan plan,
        ReferenceModel reference,
        PackageFolder folder,
        IGraphRunner runner,
        NewtonVariant? newton,
        Action pulse
    )
    {
        _newton = newton is { } variant ? new NewtonLayout(plan.Model, variant) : null;
        _plan = plan;
        _reference = reference;
        _folder = folder;
        _template = new ServedTemplate(plan, reference.InitialValues);
        _forward = new LossGraph(plan, _template.Build(withDropout: true), reference.InitialValues);
        _frozen = new FrozenTensors(_forward.Model, folder.Store);
        _graphs = new PackageGraphs(folder, _frozen, runner, pulse);
        _weights =
        [
            .. reference.InitialValues.IntersectBy(
                plan.Parameters.Concat(plan.Statistics),
                tensor => tensor.Name
            ),
        ];
        _weightInputs = PackageGraphs.ToInputs(_weights);
    }

    private Objective? Objective => _plan.Model.Graph?.Objective;

    /// <summary>Writes a job's files.</summary>
    /// <exception cref="InvalidInputException">Devices cannot train the version.</exception>
    public static PackageOutcome Run(
        PackageJob job,
        IGraphRunner runner,
        ITrainingObserver observer
    )
    {
        LibTorch.Start(
            "a federated job checks the gradients that its devices compute",
            job.Threads
        );
        var start = InitialModel.Of(job);
        var tuning = ModelTuning.FromJson(job.Tuning);
        var plan = PackagePlanner.Plan(
            StartWeights.Read(start)!,
            [.. job.Encoders.Select(file => file with { Open = File.OpenRead })],
            tuning,
            job.Seed
        );

        try
        {
            using var reference = new ReferenceModel(plan, start);
            var package = new PackageBuilder(
                plan,
                reference,
                new PackageFolder(job.ScratchDirectory),
                runner,
                job.Newton,
                Heartbeat
            ).Build(start);
            var path = Path.Combine(job.ScratchDirectory, PackageRequest.ResultFile);
            File.WriteAllBytes(
                path,
                JsonSerializer.SerializeToUtf8Bytes(
                    package with
                    {
                        HasNewOutputs =
                            tuning.Outputs.Count > 0
                            || job is { Start: not null, Declared: not null },
                    },
                    ContractsJson.Options
                )
            );
            return new PackageOutcome(path);
        }
        catch (InvalidDataException error)
        {
            throw PackagePlanner.Reject(plan.Start, error);
        }

        void Heartbeat()
        {
            observer.Stop.ThrowIfCancellationRequested();
            observer.OnActivity();
        }
    }

    private DevicePackage Build(StartInput start)
    {
        var shapes = new ForwardShapes(_plan, _forward, _graphs, _weightInputs);
        var bytesPerExample = shapes.EstimateBytesPerExample();

        var rows = bytesPerExample > LargeExampleBytes ? FewSampleRows : SampleRows;

        // A device's last batch may have a single example, unless the loss needs several.
        var batch = WithEmbeddings(SampleBatch.Of(_plan, _forward, rows, SampleTokens));
        SampleBatch[] samples = Objective?.IsBatchLevel == true ? [batch] : [batch, batch.Last()];
        var features = shapes.FindFrozenFeatures() is [_, ..] tensors
            ? _forward.Detach(tensors)
            : null;
        if (features is not null)
            samples =
            [
                .. samples.Zip(
                    _graphs.RunEach(features, samples.Select(sample => sample.Tensors)),
                    (sample, outputs) => sample with { Features = outputs }
                ),
            ];

        var inference = _forward.Inference();
        var evaluation = _forward.Evaluation();
        if (_graphs.RunEach(inference, samples.Select(InputsOf)) is [_, _] predictions)
            RequireIndependentRows(predictions, rows);

        var training = _newton is null
            ? Differentiate(samples[0])
            : NewtonGraph.Build(_forward, _newton);
        RequireFinite(_graphs.RunEach(training, samples.Select(InputsOf)));
        RequireFinite(_graphs.RunEach(evaluation, samples.Select(InputsOf)));
        if (Objective is { IsBatchLevel: false })
            RequireIndependentRows(
                _graphs.RunEach(_forward.Select(_forward.Scores), samples.Select(InputsOf)),
                rows
            );

        var (manifest, notes) = DevicePadding.Apply(
            Describe(training, evaluation, inference, features),
            _plan.Model,
            () => _reference.IgnoresPadding(batch)
        );
        var package = Complete(
            manifest,
            [.. new[] { training, evaluation, inference, features }.OfType<OnnxModel>()],
            start,
            bytesPerExample
        );
        return package with { Notes = [.. package.Notes, .. notes] };
    }

    private DeviceManifest Describe(
        OnnxModel training,
        OnnxModel evaluation,
        OnnxModel inference,
        OnnxModel? features
    )
    {
        var hasBatchLoss = Objective?.IsMeanOverRows() == false;

        return new DeviceManifest
        {
            Format = Math.Max(
                DeviceManifest.FormatOf(_forward.Columns.Select(column => column.Input)),
                hasBatchLoss ? DeviceManifest.OwnLossFormat : 0
            ),
            BatchLoss = hasBatchLoss ? true : null,
            Training = _graphs.Store(training),
            Evaluation = _graphs.Store(evaluation),
            Inference = _graphs.Store(inference),
            Features = features is null ? null : _graphs.Store(features),
            Frozen = _frozen.Files,
            Parameters = [.. _plan.Parameters, .. Carriers().Select(tensor => tensor.Name)],
            Statistics = _plan.Statistics,
            Inputs = [.. _forward.Columns.Select(WithTokenizer)],
            Targets = LossExporter.TargetsOf(_plan.Model),
        };
    }

    private DevicePackage Complete(
        DeviceManifest manifest,
        List<OnnxModel> graphs,
        StartInput start,
        long bytesPerExample
    )
    {
        var file = _folder.Store(stream =>
            JsonSerializer.Serialize(stream, manifest, ContractsJson.Options)
        );
        var weights = _folder.Store([.. _weights, .. Carriers()]);
        var operators = graphs
            .SelectMany(model => model.Graph.Node)
            .SelectMany(OnnxNodes.WithNested)
            .Select(node =>
                node.Domain is "" or "ai.onnx" ? node.OpType : $"{node.Domain}.{node.OpType}"
            );

        return new DevicePackage
        {
            Manifest = file,
            Files = [file, .. manifest.Files()],
            Weights = weights.Sha256,
            AllWeights = _folder.Store(_reference.InitialValues).Sha256,
            Onnx = _folder.Store(stream => _template.Write(start, stream)).Sha256,
            Signature = PlanSignature.Of(_plan.Model),
            Notes = _plan.Training.Notes,
            Opset = (int)graphs.Max(model => model.Opset),
            Operators = [.. operators.Distinct().Order(StringComparer.Ordinal)],
            FixedBytes =
                RuntimeBytes
                + (FrozenCopies * manifest.Files().Sum(each => each.Bytes))
                + (TrainedCopies * weights.Bytes),
            BytesPerExample = bytesPerExample,
            Means = [.. _plan.Statistics.Except(_forward.Variances)],
            Variances = _forward.Variances,
        };
    }

    /// <summary>Returns the tensors that carry a device's sums. An SDK uploads only the changes of tensors that it has downloaded.</summary>
    private IEnumerable<NamedParameter> Carriers() =>
        (_newton?.Tensors ?? [])
            .ExceptBy(_plan.Parameters, tensor => tensor.Name)
            .Select(tensor => new NamedParameter(
                tensor.Name,
                tensor.Shape,
                new float[tensor.Elements]
            ));

    // The two runtimes draw different masks, so they are compared without dropout.
    private OnnxModel Differentiate(SampleBatch sample)
    {
        var exact = _forward.Training(Probe, dropout: false);
        GradientCheck.Run(
            _weights,
            weights => _reference.Step(sample, weights),
            weights => _graphs.Run(exact, [.. sample.Tensors, .. PackageGraphs.ToInputs(weights)])
        );
        return _forward.HasDropout ? _forward.Training(Probe, dropout: true) : exact;

        IReadOnlyList<ProbedTensor> Probe(OnnxModel graph) =>
            _graphs.Probe(graph, InputsOf(sample));
    }

    private SampleBatch WithEmbeddings(SampleBatch sample)
    {
        var inputs = _plan
            .Model.Inputs.Where(input => input.FindFrozenEncoder() is not null)
            .ToDictionary(
                input => ServedTensors.InEncoder(input, Encoders.Output),
                input => input.Name
            );
        return inputs.Count == 0
            ? sample
            : sample with
            {
                Embeddings = _graphs
                    .Run(_forward.Select(inputs.Keys), sample.Tensors)
                    .ToDictionary(output => inputs[output.Key], output => output.Value),
            };
    }

    private DeviceInput WithTokenizer(ExampleColumn column) =>
        column.Tokenizer is { Json: var json }
            ? column.Input with
            {
                Tokenizer = _folder.Store(stream => stream.Write(Encoding.UTF8.GetBytes(json))),
            }
            : column.Input;

    private IReadOnlyList<InferenceTensor> InputsOf(SampleBatch sample) =>
        [.. sample.Tensors, .. _weightInputs];

    private static void RequireFinite(IReadOnlyList<IReadOnlyList<InferenceTensor>> results)
    {
        if (
            results
                .SelectMany(outputs => outputs)
                .FirstOrDefault(output =>
                    !Array.TrueForAll(PackageGraphs.FloatsOf(output), float.IsFinite)
                ) is
            { } invalid
        )
            throw new InvalidDataException(
                $"'{invalid.Name}' is NaN or infinite for synthetic examples"
            );
    }

    private static void RequireIndependentRows(
        IReadOnlyList<IReadOnlyList<InferenceTensor>> predictions,
        int rows
    )
    {
        foreach (
            var (batch, single) in predictions[0]
                .Zip(predictions[1])
                .Where(pair => pair.First.Datatype == "FP32")
        )
        {
            var all = PackageGraphs.FloatsOf(batch);
            var one = PackageGraphs.FloatsOf(single);
            var allowed = 1e-3 * Math.Max(all.Max(Math.Abs), 1e-3);
            if (
                all.Length != rows * one.Length
                || all.TakeLast(one.Length)
                    .Zip(one)
                    .Any(pair => Math.Abs(pair.First - pair.Second) > allowed)
            )
                throw new InvalidDataException(
                    $"its output '{batch.Name}' for an example depends on the other examples of the batch. Its inputs must have the batch as their first dimension, as with batch_first=True in PyTorch"
                );
        }
    }
}
