using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Validates and plans the fine-tuning of a base version on a dataset.</summary>
internal static class StartRules
{
    /// <summary>Reports incompatibilities before planning.</summary>
    public static void Check(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart? start,
        PlanReading reading
    )
    {
        var keys = config.GraphKeys.Where(key => !config.TrainsEncoders || !AppliesToEncoders(key));
        foreach (var key in start?.Graph is null ? keys : [])
            reading.ReportKey(
                key,
                "this setting applies only to the fine-tuning of an imported ONNX model; name one in start_from, or remove the setting."
                    + (
                        AppliesToEncoders(key)
                            ? " It also applies to a trainable pretrained encoder."
                            : ""
                    )
            );

        if (config.StartFrom is null)
            return;
        if (start is null)
        {
            reading.ReportKey(
                "",
                "start_from",
                "a warm start needs the model registry of a cluster, which is not available to this run; remove this setting."
            );
            return;
        }
        if (config.IsUpdate && config.Members.Count > 0)
        {
            CheckNewRows(config, dataset, start, reading);
            return;
        }

        if (start.Members.Count > 0)
            reading.ReportKey(
                "",
                "start_from",
                $"{start.Version} is an ensemble, which can only be updated as a whole. Add 'rows: new', and remove model_type and the model's settings. To get a single model from a hyperparameter search, set 'ensemble: 1'."
            );
        else if (
            start.Plan.Heads is [{ Task: { } task }]
            && !(task.Descriptor.Supports(TaskCapability.Updates) && task.Descriptor == config.Task)
        )
            reading.ReportKey(
                "",
                "start_from",
                $"{start.Version} has the type {task.Descriptor.Key}, which cannot be fine-tuned; remove start_from."
            );
        else if (start.Plan.Family.FindStartObstacle(config, start) is { } obstacle)
            reading.ReportKey("", "start_from", obstacle);
        if (
            config.Trainer.Optimizer.Kind is OptimizerKind.Newton
            && !SolverDefaults.SolvesUpdate(config, start)
        )
            reading.ReportKey(
                "trainer.optimizer",
                "type",
                "the newton optimizer converges to the same weights from any starting point, so only the update of a linear model can use it with start_from; add 'rows: new', remove start_from, or use adam."
            );
        if (config.CrossValidation is not null)
            CheckFolds(dataset, start, reading);
        if (config.Rows is TrainingRowScope.New)
            CheckNewRows(config, dataset, start, reading);
    }

    private static void CheckNewRows(
        TrainingConfig config,
        DatasetManifest dataset,
        ModelStart start,
        PlanReading reading
    )
    {
        if (!start.Knows(dataset))
            reading.ReportKey(
                "",
                "rows",
                start.Dataset is { } other
                    ? $"{start.Version} was trained on {other}, so there is no way to tell which rows of {dataset.Id} are new; remove 'rows: new' to train on all rows."
                    : $"the training dataset of {start.Version} is unknown, so the new rows cannot be identified; remove 'rows: new' to train on all rows."
            );
        else if (start.NewRowsOf(dataset) == 0 && config.OpenRows is null)
            reading.ReportKey(
                "",
                "rows",
                $"dataset {dataset.Id} has no new rows since model {start.Version} was trained on dataset {start.Dataset}; append rows, or remove 'rows: new'."
            );
    }

    /// <summary>Resolves <c>rows: new</c> for an imported graph that was never trained here: every row is new, and there is nothing to forget.</summary>
    public static (TrainingConfig Config, IReadOnlyList<string> Notes) ResolveNewRows(
        TrainingConfig config,
        ModelStart? start
    ) =>
        config.Rows is TrainingRowScope.New && start is { Graph: not null, Dataset: null }
            ? (
                config with
                {
                    Rows = TrainingRowScope.All,
                    Replay = null,
                    Consolidation = 0,
                    Distillation = 0,
                },
                [
                    $"{start.Version} was imported, so all rows are new to it. This run trains on all of them, without replay, consolidation or distillation.",
                ]
            )
            : (config, []);

    private static void CheckFolds(DatasetManifest dataset, ModelStart start, PlanReading reading)
    {
        if (start.Graph is null)
            reading.ReportKey(
                "",
                "start_from",
                $"cross-validation and searches can start only from an imported ONNX model, but {start.Version} is a configured model; remove start_from, or train without cross-validation."
            );
        else if (start.Knows(dataset))
            reading.ReportKey(
                "",
                "start_from",
                $"{start.Version} was trained on {start.Dataset}, so it has seen rows that the folds hold out, and their scores would be too good. Start from the imported version instead."
            );
    }

    /// <summary>Plans how the model continues from the base version.</summary>
    public static Continuation? Continue(
        TrainingConfig config,
        ModelPlan model,
        ModelStart start,
        PlanReading reading
    )
    {
        if (config.StartFrom is not { } from)
            return null;

        var continuation = new Continuation(
            start,
            WeightTransfer.Of(model, start.Plan, from.Take),
            new LearningRateMultipliers(from)
        )
        {
            Since = config.Rows is TrainingRowScope.New ? start.Dataset?.Version : null,
        };
        return model.Family.PlanContinuation(continuation, config, model, reading);
    }

    /// <summary>Checks which of a network's weights are taken over and trained; returns null if none can be.</summary>
    public static Continuation? ContinueNetwork(
        Continuation continuation,
        TrainingConfig config,
        ModelPlan model,
        PlanReading reading
    )
    {
        var (start, weights, _) = continuation;
        var from = config.StartFrom!;
        if (weights.Parameters.Count == 0 && model.Graph is null)
            return reading.Reject<Continuation>(
                "",
                "start_from",
                $"no weights of {start.Version} are compatible with this network. That version reads the columns {Names(start.Plan.Inputs.Select(i => i.Column))}. Use at least one of these columns with the same type and encoder, or remove start_from."
            );
        // A graph's parts were checked before its frozen parameters were left out of the plan.
        foreach (var part in model.Graph is null ? from.Rates.Keys : [])
        {
            if (
                !ParameterNames
                    .Of(model)
                    .Any(p => p.Trained && LearningRateMultipliers.Covers(part, p.Name))
            )
                reading.ReportKey(
                    "start_from.rates",
                    part,
                    $"the network has no trainable part '{part}'{NearestName.Hint(part, LearningRateMultipliers.NamesOf(model))}"
                );
        }
        var rates = new LearningRateMultipliers(from, model.Graph?.AllWeights());
        if (ParameterNames.Of(model).Where(p => p.Trained).All(p => rates.Of(p.Name, 1) == 0))
            reading.ReportKey(
                "start_from",
                "rates",
                "every part of the network is frozen, so nothing would be trained; give at least one part a learning rate multiplier above 0."
            );
        if (config is { Consolidation: > 0 } or { Distillation: > 0 } && weights.Heads.Count == 0)
            reading.ReportKey(
                "",
                config.Consolidation > 0 ? "consolidation" : "distillation",
                $"this setting keeps the new model's predictions close to those of {start.Version}, but the two models have no output in common. Use the same output name as in the earlier model, or remove the setting."
            );
        return continuation with
        {
            Rates = rates,
            Replay = config.Replay ?? 0,
            Consolidation = config.Consolidation,
            Distillation = config.Distillation,
        };
    }

    /// <summary>Quotes the first ten names, for a message.</summary>
    public static string Names(IEnumerable<string> names) =>
        string.Join(", ", names.Take(10).Select(name => $"'{name}'"));

    private static bool AppliesToEncoders(string key) =>
        key is "lora" || TrainingConfig.GraphTrainerKeys.Contains(key);
}
