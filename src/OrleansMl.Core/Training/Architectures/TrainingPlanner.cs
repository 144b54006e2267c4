using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures.Images;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Architectures.Text;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Increments;
using OrleansMl.Core.Training.Objectives;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// Validates a configuration against a dataset, derives scales, vocabularies and classes from the training statistics, and resolves the
/// network's layers. The plan is a pure function of the two.
/// </summary>
public static class TrainingPlanner
{
    /// <summary>Reads the YAML and plans.</summary>
    /// <param name="limits">Null: the defaults.</param>
    /// <param name="start">The base version for fine-tuning.</param>
    /// <exception cref="InvalidInputException">The YAML is invalid or does not fit the dataset; the message lists every error with its location.</exception>
    public static TrainingPlan Plan(
        string yaml,
        DatasetManifest dataset,
        TrainingConfigLimits? limits = null,
        ModelStart? start = null
    ) => Plan(TrainingConfigParser.Parse(yaml, limits), dataset, limits, start);

    /// <exception cref="InvalidInputException">The configuration does not fit the dataset; the message lists every error with its location.</exception>
    public static TrainingPlan Plan(
        TrainingConfig config,
        DatasetManifest dataset,
        TrainingConfigLimits? limits = null,
        ModelStart? start = null
    ) =>
        TryPlan(config, dataset, out var plan, out var errors, limits, start)
            ? plan!
            : throw DocumentError.ToExceptionListingAll("training configuration", errors);

    /// <summary>Builds the plan, or returns false with all errors if the configuration does not fit the dataset.</summary>
    public static bool TryPlan(
        TrainingConfig config,
        DatasetManifest dataset,
        out TrainingPlan? plan,
        out IReadOnlyList<DocumentError> errors,
        TrainingConfigLimits? limits = null,
        ModelStart? start = null
    )
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentNullException.ThrowIfNull(dataset);
        var reading = new PlanReading(limits ?? TrainingConfigLimits.Default, config.Places);
        var isDatasetPrivate = dataset.Policy is not null;
        dataset = DeclaredStatistics.Apply(config, dataset, start, reading);
        config.Task?.Check(config, dataset, start, reading);
        start = start is null ? null : ObjectivePlanner.Prepare(start, config.HasObjective);
        if (config.ChoosesModelType)
            reading.ReportKey(
                "",
                "model_type",
                "only a single training run supports 'auto'; expected network, trees or ensemble."
            );

        if (reading.Failed)
        {
            plan = null;
            errors = reading.Errors();
            return false;
        }

        (config, var allRowsNew) = StartRules.ResolveNewRows(config, start);
        (config, var refitNotes) = RefitRules.Resolve(config, dataset, start, reading);
        var stored = (Dataset: dataset, Start: start);
        if (config.Refit is true)
            dataset = RefitRules.WithAllRowsTrained(dataset);
        var columns = new PlannedColumns(dataset, reading);
        var hasRows = columns.TrainRows > 0;
        var (listed, inputs, leftOut) =
            !hasRows ? (config, [], [])
            : start?.Graph is { } imported ? GraphColumns.List(config, dataset, imported)
            : config.Task is TableTask task ? task.ListInputs(config, dataset, reading)
            : AllInputs.List(config, dataset, reading, start?.InputNames(), start?.InputTypes());
        if (start is { Graph: null })
            start = FeatureMatching.Align(start, listed);
        if (start is not null && SolverDefaults.SolvesUpdate(listed, start))
            start = LinearStarts.WithOneHot(start);
        (listed, var encoders) = PretrainedInputs.Assign(
            listed,
            config.InputFeatures.Encoders,
            start,
            reading
        );
        PretrainedInputs.Check(listed, dataset, reading);
        ProbabilisticTargets.CheckInputs(listed, dataset, reading);
        EncoderTuning.Check(listed, reading);
        KernelPlanner.Check(listed, reading);
        StartRules.Check(listed, dataset, start, reading);
        DeclaredStatistics.RequireDeclared(
            listed,
            dataset,
            start,
            isDatasetPrivate ? null : config.InputsExcept,
            reading
        );
        (listed, var inherited) = InheritedTreeSettings.Apply(listed, dataset, start);
        (listed, var texts) = TextDefaults.Decide(listed, dataset, start, reading);
        var (completed, chosen) =
            EncoderDefaults.AppliesTo(listed, start)
                ? EncoderDefaults.Decide(listed, dataset, start)
            : start?.Graph is not null ? GraphDefaults.Decide(listed, dataset, start)
            : listed.Family.ApplyDefaults(listed, dataset, start);
        if (hasRows)
            RowScales.Check(completed, columns, start);
        plan =
            !hasRows
                ? reading.Reject<TrainingPlan>(
                    "",
                    "dataset",
                    $"{dataset.Id} has no training rows; import it with smaller validation and test fractions."
                )
            : reading.Failed ? null
            : completed.Members.Count > 0
                ? EnsemblePlanner.Plan(completed, stored.Dataset, reading, stored.Start)
            : start?.Graph is not null ? PlanGraph(completed, columns, reading, start)
            : Plan(completed, columns, reading, start);
        var adversarial = plan is { Members.Count: 0 }
            ? AdversarialRules.Check(completed, plan.Model, dataset, reading)
            : [];
        if (plan is not null && config.Privacy is not null && !reading.Failed)
            plan = PrivacyPlanner.Complete(plan, completed, dataset, isDatasetPrivate, reading);
        if (plan is not null)
            RefitRules.CheckHalfLife(config, plan, reading);
        var folds = CrossValidationPlanner.Plan(config, dataset, reading);
        errors = reading.Errors();
        if (reading.Failed)
            plan = null;
        else
            plan = plan! with
            {
                CrossValidation = folds,
                SizingTime =
                    completed.TreeShapes.Count > 0 && folds is null
                        ? OrderingTimes.FindForFolds(config, dataset)
                        : null,
                Chosen =
                [
                    .. inputs,
                    .. encoders,
                    // An update treats a setting of its own differently from an inherited one.
                    .. config.IsUpdate ? [new ChosenKey("refit", "true")] : inherited,
                    .. texts,
                    .. chosen,
                    .. plan!.Chosen,
                ],
                Notes =
                [
                    .. config.Privacy is null ? [] : plan.Notes,
                    .. JoinedRows.Notes(config, dataset),
                    .. leftOut,
                    .. start is null ? SolverDefaults.Notes(listed, dataset) : [],
                    .. completed.Members.Count > 0
                        ? []
                        : ProbabilisticTargets.Notes(plan.Model, dataset),
                    .. adversarial,
                    .. EncoderTuning.Notes(plan.Model),
                    .. EncoderDefaults.Notes(plan),
                    .. ImageFileInputs.Notes(plan.Model).Except(plan.Notes),
                    .. PretrainedInputs.Notes(plan.Model).Except(plan.Notes),
                    .. KernelPlanner.Notes(config).Except(plan.Notes),
                    // Ensemble members produce their own column notes.
                    .. completed.Members.Count > 0
                        ? plan.Notes
                        : PlanNotes.Of(completed, columns, dataset),
                    .. start is null ? [] : StartNotes.Of(plan, start),
                    .. start is null ? [] : InheritedTreeSettings.Notes(inherited, start),
                    .. allRowsNew,
                    .. refitNotes,
                    .. start is null ? [] : StartNotes.OfFolds(config, start),
                    .. start is null || config.IsUpdate || config.Online is not null
                        ? []
                        : StartNotes.OfSeenRows(start, dataset),
                    .. start is null ? [] : StartNotes.OfOtherDataset(plan, start, dataset),
                ],
            };
        if (plan is not null && config.Task is TableTask own)
            plan = own.Complete(plan, config);
        return plan is not null;
    }

    private static TrainingPlan? Plan(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading,
        ModelStart? start
    )
    {
        var family = config.Family;
        var inputs = config
            .Inputs.Select(
                (input, i) =>
                    InputPlanner.Plan(
                        input,
                        $"input_features[{i}]",
                        columns,
                        config,
                        start?.Input(input.Name)
                    )
            )
            .Select(
                (input, i) =>
                    input is null ? null : family.PlanInput(input, config, i, start, reading)
            )
            .ToList();
        var names = new FeatureNames([
            .. config.Inputs.Select(input => input.Name),
            .. config.Outputs.Select(output => output.Name),
            .. start?.Plan.Heads.Select(head => head.Name) ?? [],
        ]);
        var exposures = RowScales.PlanExposures(config, columns, names);
        inputs.AddRange(exposures);
        var combiner = new LayerStack(inputs.Sum(i => (long)(i?.Width ?? 1)), "combiner", reading);
        // An unset combiner is inherited from the base version.
        if (start is not null && !config.HasKey("combiner"))
            combiner.AddLike(start.Plan.Combiner);
        else
            combiner.AddDense(config.Combiner);

        foreach (
            var (i, _) in config
                .Outputs.Index()
                .Where(output => output.Item.Type is FeatureType.Vector)
        )
            reading.ReportKey(
                $"output_features[{i}].type",
                "a vector target needs an imported model (start_from); for other models, give each value its own column and output."
            );

        var heads = config.Task is TableTask task
            ? [task.Plan(config, columns)]
            : config
                .Outputs.SelectMany(PlanHeads, (output, head) =>
                    RowScales.AddTo(head, output, exposures, columns)
                )
                .ToList();
        family.CheckSettings(config, columns, reading);
        if (reading.Failed)
            return null;

        var model = new ModelPlan(
            [.. inputs.Select(i => i!)],
            combiner.Layers,
            combiner.Width,
            TargetPrecision.ShareOffsets([.. heads.Select(head => family.PlanHead(head!))])
        );
        model = family.PlanModel(model, config, columns, start, reading);
        return Complete(config, model, columns, reading, start);

        IReadOnlyList<HeadPlan?> PlanHeads(OutputFeatureConfig output, int index)
        {
            var path = $"output_features[{index}]";
            if (output.Type is FeatureType.Tags)
                return TagHeads.Plan(
                    output,
                    path,
                    combiner.Width,
                    columns,
                    names,
                    start?.Plan.Heads ?? []
                );

            var then = config.StartFrom?.Take is StartPart.All ? start?.Head(output.Name) : null;
            return [HeadPlanner.Plan(output, path, combiner.Width, columns, then)];
        }
    }

    private static TrainingPlan? PlanGraph(
        TrainingConfig config,
        PlannedColumns columns,
        PlanReading reading,
        ModelStart start
    )
    {
        config.Family.CheckSettings(config, columns, reading);
        if (GraphPlanner.Plan(config, columns, start) is not var (model, reused, notes))
            return null;

        var plan = Complete(config, model, columns, reading, start with { Plan = reused });
        return plan with { Continuation = plan.Continuation! with { Notes = notes } };
    }

    private static TrainingPlan Complete(
        TrainingConfig config,
        ModelPlan model,
        PlannedColumns columns,
        PlanReading reading,
        ModelStart? start
    )
    {
        CheckModel(model, config, reading);
        LogLinks.Check(config, model, start, reading);
        PreprocessedInputs.CheckSettings(config, model, reading);
        ThresholdPlanner.Check(config, model, columns, reading);
        return new TrainingPlan(config.Name, model, config.Trainer)
        {
            Checkpoints =
                config.Workers is null
                || config.HasKey("checkpoints.every_seconds")
                || config.Checkpoints.EverySteps is not null
                    ? config.Checkpoints
                    : config.Checkpoints with
                    {
                        EverySeconds = StepDefaults.SharedCheckpointSeconds(model),
                    },
            Workers = config.Workers,
            Encoders = config.Encoders,
            Online = config.Online,
            Refits = config.Refit is true,
            SecondFit = config.SecondFit,
            TreeShapes = config.TreeShapes,
            Update = config.IsUpdate ? config.Family.PlanUpdate(config, model) : null,
            HalfLife = config.HalfLife,
            Continuation = start is null
                ? null
                : StartRules.Continue(config, model, start, reading),
        };
    }

    private static void CheckModel(ModelPlan model, TrainingConfig config, PlanReading reading)
    {
        var parameters = ParameterCount.Of(model);
        if (parameters > reading.Network.MaxParameters)
        {
            reading.ReportKey(
                "",
                "input_features",
                $"the network has {parameters:N0} parameters, but at most {reading.Network.MaxParameters:N0} are allowed; make its layers narrower."
            );
        }
        if (config.Task is TableTask && PlanSignature.FindRepeatedName(model) is { } repeated)
            reading.ReportKey(
                "output_features[0]",
                "name",
                $"the model would have an input and an output named '{repeated}'; choose another name for one of them."
            );

        if (config.Trainer.BatchSize == 1 && LayersOf(model).Any(IsBatchNorm))
        {
            reading.ReportKey(
                "trainer",
                "batch_size",
                "batch normalization requires a batch size of at least 2, got 1."
            );
        }
        if (
            config.LearnsRepresentation
            && !model
                .Inputs.SelectMany(input =>
                    ParameterNames.OfLayers(ParameterNames.Encoder(input.Name), input.Encoder)
                )
                .Concat(ParameterNames.OfLayers(ParameterNames.Combiner, model.Combiner))
                .Any()
        )
            reading.ReportKey(
                "input_features[0]",
                "encoder",
                "the network has no trainable layers, so the representation would be the raw pixels; use a cnn, resnet or mlp encoder, or add hidden layers."
            );
        if (config.Trainer.Augmentation is not { CropPadding: > 0 and var padding })
            return;
        foreach (var image in model.Inputs.Select(i => i.RowTransform()).OfType<ImageTransform>())
        {
            if (padding >= Math.Min(image.Height, image.Width))
            {
                reading.ReportKey(
                    "trainer.augmentation",
                    "crop_padding",
                    $"expected a padding smaller than the image's shorter side ({Math.Min(image.Height, image.Width)} pixels), got {padding}."
                );
            }
        }
    }

    private static IEnumerable<Layer> LayersOf(ModelPlan model) =>
        model
            .Inputs.SelectMany(i => i.Encoder)
            .Concat(model.Combiner)
            .Concat(model.Heads.SelectMany(h => h.Layers));

    private static bool IsBatchNorm(Layer layer) =>
        layer switch
        {
            BatchNorm1dLayer or BatchNorm2dLayer => true,
            ResidualLayer residual => residual.Body.Any(IsBatchNorm),
            _ => false,
        };
}
