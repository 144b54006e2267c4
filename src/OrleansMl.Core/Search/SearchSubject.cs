using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Times;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Search;

/// <summary>Resolves a search's dataset, model and spaces from either a training configuration or a table and target column.</summary>
public static class SearchSubject
{
    /// <summary>Returns the dataset reference as written.</summary>
    /// <exception cref="InvalidInputException">The search specifies neither a configuration nor a dataset, or both.</exception>
    public static string DatasetOf(SearchDocument document)
    {
        ArgumentNullException.ThrowIfNull(document);
        if (
            document.Training is not null
            && (
                (document.Time ?? document.Group) is not null
                || document.Except.Count + document.Features.Count > 0
            )
        )
            throw new InvalidInputException(
                "search: 'time', 'group', 'except' and 'features' cannot be combined with 'training'. Use the equivalent keys in the training configuration instead: 'cross_validation.time', 'cross_validation.group', 'input_features.except' and 'features'."
            );
        if (document is { Training: not null, Outcomes: not null })
            throw new InvalidInputException(
                "search: 'outcomes' cannot be combined with 'training'. Move it into the training configuration."
            );
        if (document is { Training: not null, Encoders.Count: > 0 })
            throw new InvalidInputException(
                "search: 'encoders' cannot be combined with 'training'. Name the encoders in the training configuration's 'input_features' instead."
            );
        if (document is { Training: not null, ExcludeModels.Count: > 0 })
            throw new InvalidInputException(
                "search: 'exclude_models' cannot be combined with 'training', which already defines the model. Remove one of them."
            );
        if (
            document.Training?.Dimensions.Any(d => d.Path is "start_from" or "start_from.model")
            is true
        )
            throw new InvalidInputException(
                "search: all trials start from the same version, so 'start_from' and 'start_from.model' cannot have choices. Run one search for each version. Other keys of 'start_from', such as 'rates', can be tuned."
            );
        if (
            document.Training is { } tuned
            && ConfigsOf(tuned).Any(each => each.Privacy is not null)
        )
            throw new InvalidInputException(
                "search: 'privacy' cannot be part of a search, because the stated epsilon would cover neither the other trials nor the choice among them. Search on public or synthetic data, and then train once with 'privacy'."
            );
        if (document.Training is { } space)
            return document.Dataset is null && document.Targets.Count == 0
                ? ConfigOf(space).Dataset.ToString()
                : throw new InvalidInputException(
                    "search: 'dataset' and 'targets' cannot be combined with 'training', which already defines the dataset and outputs. Remove 'training', or remove both 'dataset' and 'targets'."
                );
        return document is { Dataset: { } dataset, Targets.Count: > 0 }
            ? dataset
            : throw new InvalidInputException(
                "search: expected either a training configuration under 'training', or both 'dataset' and 'targets' (the columns to predict)."
            );
    }

    /// <summary>Creates the state that stays fixed for the whole search.</summary>
    /// <param name="dataset">The resolved dataset version.</param>
    /// <param name="slots">The number of training slots.</param>
    /// <param name="start">The version that its configuration names in <c>start_from</c>.</param>
    public static SearchState Begin(
        SearchDocument document,
        DatasetManifest dataset,
        int slots,
        ModelStart? start = null
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(dataset);
        var model = ModelOf(document, dataset);
        var spaces = SpacesOf(document, dataset, model);
        // Report an untrainable configuration before anything is queued.
        var config = ConfigOf(spaces[0].Space) with
        {
            Encoders = document.EncoderFiles,
            DefaultsRevision = document.DefaultsRevision,
        };
        var plan = TrainingPlanner.Plan(config, dataset, start: start).Model;
        SearchThreshold.Check(document, plan);
        var known = MetricNames.For(config);
        foreach (var metric in document.Optimize.Where(metric => !known.Contains(metric)))
            throw new InvalidInputException(
                $"search: in the setting 'optimize', '{metric}' is not a metric of the model's outputs{NearestName.Hint(metric, known)}"
            );
        var state = new SearchState
        {
            Dataset = dataset.Id,
            Model = model,
            DefaultsRevision = document.DefaultsRevision,
            KeepsNumericIds = document.KeepsNumericIds,
            Encoders =
                document.EncoderFiles.Count == 0
                    ? null
                    : [.. document.EncoderFiles.Select(file => file.Encoder)],
            Metrics =
                document.Optimize.Count > 0 ? document.Optimize
                : config.Task is { } task ? [task.Score]
                // No other metric is weighted.
                : config.Outputs[0].SampleWeight is not null ? [MetricNames.Loss]
                : config.Outputs is [{ Loss.VariancePower: { } power }] ? [Deviance.NameOf(power)]
                : config.Outputs is not [{ Type: not FeatureType.Tags }] ? [MetricNames.Loss]
                : config.Outputs[0].Loss.Kind is LossKind.Quantile ? [MetricNames.Loss]
                : config.Outputs[0].Type is FeatureType.Number or FeatureType.Vector
                    ? [MetricNames.RootMeanSquaredError]
                : [MetricNames.LogLoss],
            Folds = config.CrossValidation is { } parts ? parts.Tried ?? parts.Folds : 1,
            Rows = DefaultSpaces.CountTrainingRows(dataset),
            Parallel = document.Parallel ?? slots,
            IsValidatedByTime =
                (
                    config.CrossValidation?.Time
                    ?? dataset.Splits.Time
                    ?? OrderingTimes.FindForFolds(config, dataset)
                )
                    is not null,
            HasNumbers = config.Outputs[0].Type is FeatureType.Number or FeatureType.Vector,
            Notes = document.Training is null ? [.. NoteIntegerClasses(plan)] : [],
        };
        return SearchSampling.Plan(state, document, dataset, config, plan);
    }

    private static IEnumerable<string> NoteIntegerClasses(ModelPlan plan) =>
        plan
            .Heads.Where(head => head is { IntegerClasses: true, Classes.Count: > 2 })
            .Select(head =>
                $"The target '{head.Column}' has only {head.Classes.Count} distinct integers, so the search treats them as classes. To get a regression model instead, optimize the metric {MetricNames.Prefix(head.Name, plan.Heads.Count)}{MetricNames.RootMeanSquaredError}."
            );

    /// <summary>Builds the search spaces.</summary>
    /// <param name="dataset">The resolved dataset version.</param>
    /// <param name="model">The model name to register under.</param>
    /// <param name="past">Earlier searches' best values, by space.</param>
    public static IReadOnlyList<NamedSpace> SpacesOf(
        SearchDocument document,
        DatasetManifest dataset,
        string model,
        IReadOnlyDictionary<string, IReadOnlyList<IReadOnlyDictionary<string, string>>>? past = null
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(dataset);
        if (document.Training is not { } space)
            return
            [
                .. DefaultSpaces
                    .Of(document, dataset, model)
                    .Select(own => own.After(past?.GetValueOrDefault(own.Name) ?? [])),
            ];

        var config = ConfigOf(space) with { DefaultsRevision = document.DefaultsRevision };
        var time = OrderingTimes.FindForFolds(config, dataset);
        RequireFolds(config, dataset);
        return
        [
            new NamedSpace(
                "training",
                space
                    .WithEncoders(document.EncoderFiles.Select(file => file.Encoder))
                    .With(
                        config.CrossValidation is null
                            ? new Dictionary<string, string>
                            {
                                ["model"] = model,
                                ["cross_validation"] = SearchFolds.Write(
                                    SearchFolds.For(document, dataset, impliedTime: time)
                                ),
                            }
                            : new Dictionary<string, string> { ["model"] = model }
                    ),
                []
            ),
        ];
    }

    /// <summary>Rejects a model without cross-validation before the search adds that key, which its author never wrote.</summary>
    private static void RequireFolds(TrainingConfig config, DatasetManifest dataset)
    {
        if (config.Online is not null)
            throw new InvalidInputException(
                "search: trials are compared by cross-validation, which an online run does not have. Search without 'online', and add it to the best configuration."
            );
        if (config.Task is not TableTask task)
            return;

        if (!task.HasFolds)
            throw new InvalidInputException(
                $"search: trials are compared by cross-validation, which 'type: {task.Key}' does not have. Train each configuration, and compare the versions with: oml model compare"
            );
        var column = config.Outputs[0].Column;
        if (task.DescribeMissingTarget(column, dataset) is not null)
            throw new InvalidInputException(
                $"search: trials are compared by {task.Score}, which needs labels, but {dataset.Id} has no column '{column}'. Name the labels under the output's 'column'."
            );
    }

    /// <summary>Computes the meta-features of a search's table.</summary>
    public static TableTraits TraitsOf(
        SearchDocument document,
        DatasetManifest dataset,
        SearchState state
    )
    {
        ArgumentNullException.ThrowIfNull(state);
        return TableTraits.Of(
            dataset,
            PlanOf(document.WithEncoders(state.Encoders), dataset).Model
        );
    }

    /// <summary>Returns a configuration of the search that is pinned to a dataset version. All its trials share these data keys.</summary>
    internal static TrainingConfig ConfigOf(SearchDocument document, DatasetManifest dataset) =>
        ConfigOf(SpacesOf(document, dataset, ModelOf(document, dataset))[0].Space) with
        {
            Dataset = DatasetReference.Parse($"{dataset.Id}"),
            Encoders = document.EncoderFiles,
            DefaultsRevision = document.DefaultsRevision,
        };

    /// <summary>Plans that configuration on rows that include their features.</summary>
    internal static TrainingPlan PlanOf(SearchDocument document, DatasetManifest dataset) =>
        TrainingPlanner.Plan(ConfigOf(document, dataset), dataset);

    internal static TrainingConfig ConfigOf(SearchSpace space) =>
        space.GetConfig(new Dictionary<string, string>());

    /// <summary>Returns the space's default configuration, followed by one for each valid choice of each key.</summary>
    internal static IEnumerable<TrainingConfig> ConfigsOf(SearchSpace space)
    {
        yield return ConfigOf(space);

        foreach (var dimension in space.Dimensions)
        {
            foreach (var choice in dimension.Choices)
            {
                var values = new Dictionary<string, string> { [dimension.Path] = choice };
                if (space.FindConfig(values) is { } config)
                    yield return config;
            }
        }
    }

    /// <summary>Returns the model name under which the best result is registered.</summary>
    internal static string ModelOf(SearchDocument document, DatasetManifest dataset) =>
        document.Model is { } named ? named
        : document.Training is { } space ? ConfigOf(space).Model
        : TrainingTemplate.ModelName(
            dataset.Id.Name,
            TargetChooser.Choose(dataset, document.Targets)[0].Name
        );
}
