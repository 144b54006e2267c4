using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Reports.Gradients;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Updates.Safetensors;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Reports;

/// <summary>What an analysis in a worker may use: the trained model, tables of rows, and the training of further models.</summary>
internal sealed class AnalysisContext
{
    private readonly AnalysisJob _job;
    private readonly ITrainingObserver _observer;
    private readonly TimeProvider _time;
    private readonly MemoryBudget _budget;
    private readonly Lazy<MicroBatcher> _batcher;

    public AnalysisContext(
        AnalysisJob job,
        ITrainingObserver observer,
        TimeProvider time,
        MemoryBudget budget,
        Func<string, torch.Device> openDevice
    )
    {
        _job = job;
        _observer = observer;
        _time = time;
        _budget = budget;
        _batcher = new(() =>
        {
            LibTorch.Start("the analysis runs a network", job.Threads);
            return new(openDevice(job.Device));
        });
    }

    /// <summary>Plans the version's configuration again, for training on some of its rows. It must not have a warm start.</summary>
    public TrainingPlan PlanTraining(ReportRows rows)
    {
        var config = TrainingVocabularies.Copy(_job.Training.GetConfig(), _job.OnnxPath, rows);
        var dataset = _job.Training.Dataset;

        // If the defaults have changed since, they could choose an input that the version does not have.
        if (config.InputsExcept is { } except)
        {
            var absent = dataset
                .Schema.Select(column => column.Name)
                .Where(name => rows.IndexOf(name) < 0);
            config = config with
            {
                InputFeatures = config.InputFeatures with { Except = [.. except.Union(absent)] },
            };
        }
        return TrainingPlanner.Plan(config, dataset);
    }

    /// <summary>Runs batches on the slot's device. Reading it loads LibTorch.</summary>
    public MicroBatcher Batcher => _batcher.Value;

    /// <summary>The slot's device.</summary>
    public torch.Device Device => Batcher.Device;

    /// <summary>Reports that the analysis is alive. Call it for each batch, or the supervisor ends the worker as hung.</summary>
    /// <exception cref="OperationCanceledException">The report was cancelled.</exception>
    public void Heartbeat()
    {
        _observer.Stop.ThrowIfCancellationRequested();
        _observer.OnActivity();
    }

    /// <summary>Runs an analysis on the version's model. Its weights require no gradients, so a backward pass computes only those of the inputs.</summary>
    /// <param name="graph">The plan of an ONNX graph; null for a configured network.</param>
    /// <param name="analysis">Gets the model, and the most rows that one backward pass may have.</param>
    /// <param name="skipped">Gets the reason why a graph cannot be analyzed. Only running a user's graph shows some of them.</param>
    public TResult Differentiate<TResult>(
        AnalyzedGraph? graph,
        Func<TrainableModel, int, TResult> analysis,
        Func<string, TResult> skipped
    )
    {
        if (!LibTorch.IsInstalled)
            return skipped("gradients need LibTorch, which the worker does not include");

        if (graph is null)
        {
            using var network = LoadNetwork();
            return analysis(network, int.MaxValue);
        }

        try
        {
            var loader = new GraphLoader(
                graph,
                TrainableGraph.Read(() => File.OpenRead(_job.OnnxPath)),
                _budget,
                Device
            );
            using var model = loader.Load();
            Heartbeat();
            return analysis(model, loader.Check(model, EncodeFeatures(graph.Rows, graph.Plan)));
        }
        catch (InvalidInputException error)
        {
            return skipped(error.Message);
        }
    }

    /// <summary>Encodes the features of rows, which need no label columns.</summary>
    public SplitTable EncodeFeatures(ReportRows rows, ModelPlan plan) =>
        Encode(rows, plan with { Heads = [] });

    /// <summary>Encodes rows as training does, in their order. They must have their label column.</summary>
    /// <param name="plan">The model to encode them for.</param>
    public SplitTable Encode(ReportRows rows, ModelPlan plan)
    {
        var columns = plan
            .Inputs.Select(input => input.Column)
            .Concat(TableFiller.TargetColumns(plan))
            .Select(name =>
                rows.IndexOf(name) is >= 0 and var index
                    ? rows.Columns[index]
                    : throw new InvalidInputException(
                        $"The rows lack the column '{name}', which the model was trained on."
                    )
            );
        var batch = new DatasetBatch(rows.Count, new byte[rows.Count], [.. columns]);
        var table = TableLoader.Allocate(plan, "train", rows.Count);
        var hardLabels = new ProbabilityLoader(
            plan,
            _job.Training.Dataset with
            {
                Schema = [],
            },
            []
        );
        var filler = new TableFiller(
            plan,
            _job.Training.Dataset.Id,
            [table],
            [rows.Count],
            choice: null,
            TrainingPart.Whole,
            hardLabels
        )
        {
            Version = _job.Training.Dataset.Id.Version,
        };

        for (var row = 0; row < rows.Count; row++)
        {
            if (filler.Add(batch, row) < 0)
                throw new InvalidInputException(
                    $"Row {rows.RowNumbers[row]} lacks a value for one of the model's targets."
                );
        }
        return filler.Complete()[0];
    }

    /// <summary>Trains one model (trees, linear or a network) from scratch. The caller disposes of it.</summary>
    /// <param name="plan">The model and its trainer, such as that of <see cref="PlanTraining"/> with another seed.</param>
    /// <param name="rows">The training rows, encoded for that plan's model.</param>
    /// <param name="validation">The rows for early stopping, if the plan uses it.</param>
    public IFittedModel Train(TrainingPlan plan, SplitTable rows, SplitTable validation)
    {
        var trainer = new ModelFitter(_job.OnSameSlot(_job.Training), _observer, _time, () =>
            Batcher
        );
        return trainer.Fit(TreeSizing.Choose(plan, rows, trainer), rows, validation);
    }

    private ModelPlan ReadPlan()
    {
        using var onnx = File.OpenRead(_job.OnnxPath);
        return PlanFile.Find(onnx)
            ?? throw new InvalidInputException(
                "This analysis needs a model that consists of a single neural network."
            );
    }

    private Network LoadNetwork()
    {
        var plan = ReadPlan();
        if (!plan.Family.Traits.HasGradients)
            throw new InvalidInputException("A tree model has no gradients.");

        var file = SafetensorsFile.Read(_job.WeightsPath!);
        var parameters = NetworkParameters.Initialize(plan, seed: 0, Device);
        parameters.Set([
            .. parameters.All.Select(parameter =>
                file.Get(parameter.Spec.Name).AsSingles().ToArray()
            ),
        ]);
        foreach (var parameter in parameters.Trained)
            parameter.Tensor.requires_grad = false;
        return new Network(plan, parameters);
    }
}
