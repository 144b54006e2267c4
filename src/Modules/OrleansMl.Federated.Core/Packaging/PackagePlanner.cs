using OrleansMl.Contracts;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Gradients;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Decides what devices train of a version. It needs neither a dataset nor LibTorch.</summary>
public static class PackagePlanner
{
    /// <summary>Plans a job's model.</summary>
    /// <param name="start">The start version.</param>
    /// <param name="encoders">The pretrained encoders that it contains.</param>
    /// <param name="tuning">The job's keys.</param>
    /// <param name="seed">The seed of new heads and adapters.</param>
    /// <exception cref="InvalidInputException">Devices cannot train the version in this way.</exception>
    public static PackagePlan Plan(
        ModelStart start,
        IReadOnlyList<EncoderFile> encoders,
        ModelTuning tuning,
        long seed
    )
    {
        var reading = new PlanReading(
            TrainingConfigLimits.Default,
            new Dictionary<string, (int, int)>()
        );
        start = ObjectivePlanner.Prepare(
            start,
            tuning.Outputs.Count == 0
                ? start.Plan.Graph?.Objective is not null
                : tuning.Outputs.Any(output => TaskRegistry.Find(output.Type) is GraphTask)
        );
        var config = new TrainingConfig
        {
            Model = start.Version,
            Dataset = new("examples", Version: null),
            InputFeatures = new() { Listed = [], Except = null },
            Outputs = [],
            StartFrom = new()
            {
                Model = start.Version,
                Rates = tuning.Rates,
                Take = tuning.Take,
                Cut = tuning.Cut,
                Pooling = tuning.Pooling,
            },
            Lora = tuning.Lora,
            Encoders = encoders,
        };
        CheckKeys(start, tuning, reading);
        ThrowIfFailed(reading);

        try
        {
            var planned = start.Graph is null
                ? (NetworkTuning.Plan(config, start, reading), start.Plan, [])
                : GraphTuning.Plan(config, start, tuning, reading);
            ThrowIfFailed(reading);

            var (model, reused, notes) = planned!.Value;
            var continuation = StartRules.Continue(
                config,
                model,
                start with
                {
                    Plan = reused,
                },
                reading
            );
            ThrowIfFailed(reading);

            var training = new TrainingPlan(start.Version, model, new TrainerConfig { Seed = seed })
            {
                Continuation = continuation,
                Encoders = encoders,
                Notes = notes,
            };
            var plan = SelectTensors(training, tuning);
            CheckGraphs(plan);
            return plan;
        }
        catch (InvalidDataException error)
        {
            throw Reject(start, error);
        }
    }

    /// <summary>Returns the error for a version that devices cannot train.</summary>
    /// <param name="start">The version.</param>
    /// <param name="reason">An error whose message is a clause about the model.</param>
    public static InvalidInputException Reject(ModelStart start, InvalidDataException reason) =>
        new(
            $"Devices cannot train {start.Version}, because {reason.Message.TrimEnd('.')}.",
            reason
        );

    private static void CheckKeys(ModelStart start, ModelTuning tuning, PlanReading reading)
    {
        var isImported = start is { Graph: not null, Plan.Graph: null };
        if (start.Graph is null && tuning.Outputs.Count > 0)
            reading.ReportKey(
                "output_features",
                $"{start.Version} is a configured network, whose outputs only a training run can change; remove this setting."
            );

        if (
            !isImported
            && tuning is { Inputs.Count: > 0, Outputs: not [{ Type: FeatureType.Reranking }] }
        )
            reading.ReportKey(
                "input_features",
                $"{start.Version} keeps the inputs that it was trained with; remove this setting. To add a text to a table's model, also list one of its numbers or categories."
            );

        if (
            tuning.Outputs.Any(output => TaskRegistry.Find(output.Type) is GraphTask)
            && tuning
                is not {
                    Outputs.Count: 1,
                    Cut: null,
                    Take: StartPart.All,
                    Pooling: GraphPooling.Mean
                }
        )
            reading.ReportKey(
                "output_features",
                "a graph's own loss or a named task must be the only output, and takes no 'cut', 'take' or 'pooling'."
            );
        if (tuning.Outputs.Count > 0)
            return;

        if (isImported)
            reading.ReportKey(
                "output_features",
                $"{start.Version} was imported, so the job must say what it predicts, such as [{{ name: label, type: category, classes: [cat, dog] }}]."
            );
        else if (tuning is not { Cut: null, Take: StartPart.All, Pooling: GraphPooling.Mean })
            reading.ReportKey(
                "output_features",
                "'cut', 'take' and 'pooling' describe a new head of an imported model; list its outputs, or remove those settings."
            );
    }

    // The planners of fine-tuning name the keys of a training configuration.
    private static void ThrowIfFailed(PlanReading reading)
    {
        if (!reading.Failed)
            return;

        var errors = reading.Errors().Select(error => $"{KeyOf(error.Path)}: {error.Message}");
        throw new InvalidInputException(
            string.Join('\n', errors).Replace("start_from.", "model.", StringComparison.Ordinal)
        );

        static string KeyOf(string path) =>
            path == "start_from"
                ? "model.start"
                : $"model.{path.Replace("start_from.", "", StringComparison.Ordinal)}";
    }

    private static PackagePlan SelectTensors(TrainingPlan training, ModelTuning tuning)
    {
        var model = training.Model;
        var rates = training.Continuation!.Rates;
        var tensors = ParameterNames.Of(model);
        var trained = tensors
            .Where(tensor => tensor.Trained && rates.Of(tensor.Name, epoch: 1) > 0)
            .ToList();

        // A graph's plan lists only the statistics of trained layers.
        var statistics = tensors
            .Where(tensor => !tensor.Trained)
            .Select(tensor => tensor.Name)
            .Where(name =>
                model.Graph is not null
                || rates.Of(
                    ParameterNames.Parameter(name[..name.LastIndexOf('.')], ParameterNames.Weight),
                    epoch: 1
                ) > 0
            )
            .ToList();

        List<string> notes = [Describe(model, trained), .. training.Notes];
        var isFrozen = tuning.FreezeStatistics == true;
        if (isFrozen && statistics.Count > 0)
            notes.Add(
                $"Batch normalization keeps the statistics of {training.Name} (model.freeze_statistics)."
            );

        // Devices with their own training code expect every tensor of a plain network.
        var isPlain =
            model.Graph is null && training.Encoders.Count == 0 && tuning.Rates.Count == 0;
        return new PackagePlan(
            training with
            {
                Notes = notes,
            },
            trained.ConvertAll(tensor => tensor.Name),
            isFrozen && !isPlain ? [] : statistics,
            !isFrozen && statistics.Count > 0
        );
    }

    private static string Describe(ModelPlan model, List<ParameterSpec> trained)
    {
        var names = ServedTensors.Names(model);
        var inGraph = trained.Select(tensor => names[tensor.Name]).ToHashSet();
        var adapters = ServedTensors
            .Adapters(model)
            .Where(adapter => inGraph.Contains(adapter.Up().Name))
            .ToList();

        var count =
            $"Devices train {Plurals.Count(trained.Sum(tensor => tensor.Elements), "parameter")}";
        return adapters is [var first, ..]
            ? $"{count}, with adapters of rank {first.Rank} on {Plurals.Count(adapters.Count, "matrix", "matrices")}."
            : $"{count}.";
    }

    private static void CheckGraphs(PackagePlan plan)
    {
        if (PlanSignature.Of(plan.Model).RowByRow)
            throw new InvalidDataException(
                "its batch size is fixed at 1; export it with a dynamic batch dimension"
            );

        if (plan.Model.Graph is { } graph)
            Check(plan.Start.Graph!.Source, graph, graph.Parameters());
        foreach (var input in plan.Model.Inputs.Where(input => input.Tuning is not null))
            Check(
                TrainableGraph.Of(plan.Training.FileOf(input.FindEncoder()!).Read()),
                input.Tuning!.Graph!,
                ParameterNames.OfTuning(input)
            );

        void Check(TrainableGraph source, GraphPlan part, IEnumerable<ParameterSpec> stored)
        {
            var trained = part.AllWeights()
                .Zip(stored)
                .Where(pair => plan.Parameters.Contains(pair.Second.Name))
                .Select(pair => pair.First.Name)
                .ToList();
            var assembly = GraphAssembly.ForTraining(source, part);
            if (
                trained.Count > 0
                && GraphGradients.FindObstacle(assembly.Model, assembly.Readouts, trained)
                    is { } obstacle
            )
                throw new InvalidDataException(obstacle);
        }
    }
}
