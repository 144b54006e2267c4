using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Routing;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Client.Typed;

/// <summary>
/// Trains and calls models with your own classes, in the same way over grain calls and HTTP. <c>AddOrleansMl</c> and
/// <c>AddOrleansMlClient</c> register one. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var late = await ml.TrainAsync(db.Orders, order => order.Late, "late-orders");
/// var prediction = await late.PredictAsync(order);
/// await late.ReportOutcomeAsync(prediction.Id, actual: true);
/// </code>
/// </example>
[RequiresDynamicCode("Reads row types by reflection.")]
[RequiresUnreferencedCode("Reads row types by reflection.")]
public sealed partial class OrleansMlContext
{
    private readonly ConcurrentDictionary<string, Task> _trainings = new();
    private readonly IClusterCalls _cluster;
    private readonly ILogger _logger;

    internal OrleansMlContext(IClusterCalls cluster, ILoggerFactory? loggers)
    {
        _cluster = cluster;
        _logger = (loggers ?? NullLoggerFactory.Instance).CreateLogger<OrleansMlContext>();
    }

    internal IClusterCalls Cluster => _cluster;

    internal ILogger Logger => _logger;

    /// <summary>The labels of the models that the host has registered.</summary>
    internal IReadOnlyList<RegisteredLabel> Labels { get; set; } = [];

    /// <summary>Creates a context that calls grains, for an Orleans client. In a silo, inject the context instead, which predicts faster.</summary>
    public static OrleansMlContext OverGrains(IGrainFactory grains, ILoggerFactory? loggers = null)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return new(new GrainCalls(grains), loggers);
    }

    /// <summary>Creates a context that calls the HTTP API. You keep owning the client.</summary>
    public static OrleansMlContext OverHttp(IOrleansMlClient client, ILoggerFactory? loggers = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        return new(new HttpCalls(client), loggers);
    }

    /// <summary>
    /// Trains a model that predicts one property from the others, and returns once its version is served, unless that is clearly worse
    /// than the served one. Unchanged rows and options train nothing, so every silo can call this at every start.
    /// </summary>
    /// <param name="rows">A collection or an Entity Framework query. It is enumerated once. Beyond 16 MB, the rows are held in a temporary file.</param>
    /// <param name="label">The property to predict, which is never an input.</param>
    /// <param name="model">The name of a new or existing model.</param>
    /// <param name="options">The kind of model, the properties to ignore and other options.</param>
    /// <param name="cancellationToken">Cancels the call. A submitted run continues, but replaces no version until the call is repeated.</param>
    /// <exception cref="InvalidInputException">The name, the label or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the configuration, or the run failed.</exception>
    [OverloadResolutionPriority(1)]
    public Task<TrainedModel<TRow, TLabel>> TrainAsync<TRow, TLabel>(
        IEnumerable<TRow> rows,
        Expression<Func<TRow, TLabel>> label,
        string model,
        TrainingOptions<TRow>? options = null,
        CancellationToken cancellationToken = default
    ) =>
        TrainAsync(
            rows as IAsyncEnumerable<TRow> ?? rows.ToAsyncEnumerable(),
            label,
            model,
            options,
            cancellationToken
        );

    /// <summary>Trains on rows that arrive asynchronously, like the overload for collections.</summary>
    /// <exception cref="InvalidInputException">The name, the label or an option is invalid.</exception>
    /// <exception cref="OrleansMlException">The cluster rejected the rows or the configuration, or the run failed.</exception>
    public async Task<TrainedModel<TRow, TLabel>> TrainAsync<TRow, TLabel>(
        IAsyncEnumerable<TRow> rows,
        Expression<Func<TRow, TLabel>> label,
        string model,
        TrainingOptions<TRow>? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        options = (options ?? new()) with { OtherLabels = options?.OtherLabels ?? Labels };
        var member = RowType.Select(label).At(options.LabelVersion);
        RequireName(model, nameof(model));
        _cluster.RequireStarted();
        var joined = await JoinedViews.FindColumnsAsync(_cluster, options.Yaml, cancellationToken);
        var columns = new TrainingColumns<TRow>(member, options, joined: joined);
        var windows = columns.Windows?.For(model);
        var predictor = CreatePredictor<TRow, TLabel>(
            model,
            member,
            options: null,
            windows: windows,
            routingKey: columns.Roles.Key
        );
        var result = await TrainClassAsync(
            rows,
            model,
            predictor.Check,
            windows,
            columns,
            dataset => TrainingDocument.ForTraining(model, dataset, member, columns),
            cancellationToken
        );
        return new(predictor, result);
    }

    /// <summary>Returns a predictor for an existing model, without contacting the cluster.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="label">The predicted property. If you pass it, a model that predicts another one or needs it as an input is rejected.</param>
    /// <param name="options">The version or alias, a fixed routing key and the timeout.</param>
    /// <param name="routingKey">The property, such as a customer's ID, whose rows stay with one version in a split or a canary release.</param>
    /// <exception cref="InvalidInputException">The name or the label is invalid.</exception>
    public IPredictor<TRow, TLabel> Predictor<TRow, TLabel>(
        string model,
        Expression<Func<TRow, TLabel>>? label = null,
        InferenceCallOptions? options = null,
        Expression<Func<TRow, object?>>? routingKey = null
    )
    {
        var member = label is null ? null : RowType.Select(label);
        return CreatePredictor<TRow, TLabel>(
            model,
            member,
            options,
            routingKey: RowRouting<TRow>.Select(routingKey, member)
        );
    }

    /// <summary>Returns a topic whose events are objects of your class, without contacting the cluster.</summary>
    public ITopic<TRow> Topic<TRow>(string topic) =>
        new Topic<TRow>(_cluster, RequireName(topic, nameof(topic)));

    /// <summary>Returns a topic's learner, which has a model for each key, without contacting the cluster.</summary>
    public ILearner<TRow> Learner<TRow>(string topic, string name) =>
        new Learner<TRow>(
            _cluster.Learner(RequireName(topic, nameof(topic)), RequireName(name, "learner"))
        );

    /// <summary>Returns a feature view that is read and written with your class, without contacting the cluster.</summary>
    public IFeatureView<TRow> Features<TRow>(string view) =>
        new FeatureView<TRow>(_cluster, RequireName(view, nameof(view)));

    /// <summary>
    /// Makes a model's predictions carry an ID and be stored, so that outcomes can be reported. It adds <c>traffic</c> and
    /// <c>watch.quality</c> to the serving policy if they are missing.
    /// </summary>
    /// <exception cref="OrleansMlException">The model does not exist, the caller lacks the role operator, or the cluster did not respond.</exception>
    public async Task TrackOutcomesAsync(
        string model,
        CancellationToken cancellationToken = default
    ) => await _cluster.TrackOutcomesAsync(RequireName(model, nameof(model)), cancellationToken);

    /// <summary>
    /// Starts a run that keeps training a linear model or a network on a topic's events, and creates the topic if necessary. Every silo can
    /// call this at every start: it returns the existing run, and resumes it if it failed. A run that was cancelled stays so, with a warning.
    /// </summary>
    /// <exception cref="InvalidInputException">The class does not match the model.</exception>
    /// <exception cref="OrleansMlException">The model does not exist or cannot learn online, or the run belongs to another model or topic.</exception>
    public async Task<TrainingRunSnapshot> LearnOnlineAsync<TRow, TLabel>(
        ITopic<TRow> topic,
        Expression<Func<TRow, TLabel>> label,
        string model,
        OnlineLearningOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(topic);
        options ??= new();
        var member = RowType.Select(label);
        var id = RequireName(options.RunId ?? $"{model}-online", "run");
        var existing = await _cluster.FindRunAsync(id, cancellationToken);
        var run = existing ?? await _cluster.StartOrJoinAsync(id, SubmitAsync, cancellationToken);
        if (run.Spec.Model != model || (options.Yaml is null && run.Spec.Topic != topic.Name))
            throw new OrleansMlException(
                System.Net.HttpStatusCode.Conflict,
                OrleansMlErrorCodes.Conflict,
                $"The run '{id}' already trains '{run.Spec.Model}' on '{run.Spec.Topic ?? run.Spec.Dataset.Name}'. Set {nameof(options.RunId)} to train '{model}' on '{topic.Name}'."
            );
        if (run.Phase is TrainingRunPhase.Failed)
        {
            LogNote(
                _logger,
                LogLevel.Warning,
                model,
                $"The run '{id}' had failed, and is resumed. {run.Error}"
            );
            run = await _cluster.StartOrJoinAsync(
                id,
                () => _cluster.ResumeAsync(id, cancellationToken),
                cancellationToken
            );
        }
        if (run.EndedAt is not null)
            return Warn(
                $"Nothing is learned online, because the run '{id}' has ended as {run.Phase}. Resume it, or set {nameof(options.RunId)} to start another."
            );

        // Only the cluster knows whether these are the options that the run was submitted with.
        try
        {
            existing = run;
            return await SubmitAsync();
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or OrleansMlException { Code: OrleansMlErrorCodes.Conflict }
            )
        {
            return Warn(
                $"The run '{id}' continues with its earlier options. To replace it, cancel it and set {nameof(options.RunId)}. {error.Message}"
            );
        }

        async Task<TrainingRunSnapshot> SubmitAsync()
        {
            var selected = await CreateSelector<TRow>(model, member, InferenceCallOptions.Default)
                .SelectAsync(
                    served =>
                        (served.Version, new LabelReader<TLabel>(served, member).IsRegression),
                    cancellationToken
                );

            // The latest version may have been cancelled or rejected. An existing run must be submitted as it was.
            var isChampion = existing is { Spec: var spec }
                ? (spec.SubmittedConfig ?? spec.Config).Contains(
                    $"{model}@champion",
                    StringComparison.Ordinal
                )
                : selected.Classes?.LastTrained > selected.Binding.Version;
            var document = TrainingDocument.ForOnlineLearning(
                model,
                isChampion ? "champion" : "latest",
                topic.Name,
                member,
                selected.Binding.IsRegression,
                options
            );
            await topic.CreateAsync(settings: null, cancellationToken);
            return await _cluster
                .SubmitAsync(id, document, cancellationToken)
                .WithOptionNamesAsync(model, options.Yaml);
        }

        TrainingRunSnapshot Warn(string warning)
        {
            LogNote(_logger, LogLevel.Warning, model, warning);
            return run with { Notes = [.. run.Notes, warning] };
        }
    }

    internal static string RequireName(string name, string kind) =>
        ResourceName.IsValid(name)
            ? name
            : throw new InvalidInputException(
                $"'{name}' is not a valid {kind} name: expected 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', beginning with a letter or digit."
            );

    private Predictor<TRow, TLabel> CreatePredictor<TRow, TLabel>(
        string model,
        RowMember? label,
        InferenceCallOptions? options,
        Action<ModelDescription>? checkTask = null,
        WindowEvents? windows = null,
        RowMember? routingKey = null
    ) =>
        new(
            _cluster,
            RequireName(model, nameof(model)),
            label,
            options ?? InferenceCallOptions.Default,
            CreateSelector<TRow>(model, label, options ?? InferenceCallOptions.Default),
            _logger
        )
        {
            CheckTask = checkTask,
            Windows = windows,
            Routing = RowRouting<TRow>.Of(routingKey),
        };

    private VersionSelector CreateSelector<TRow>(
        string model,
        RowMember? label,
        InferenceCallOptions options
    ) =>
        new(_cluster, model, Fingerprints.OfClass(typeof(TRow), label), options, _logger)
        {
            FollowsLabel = label?.LabelVersion is null,
            FindTraining = () => _trainings.GetValueOrDefault(model),
        };

    /// <summary>Trains, and logs the result. The notes and warnings are read after the rows.</summary>
    private async Task<TrainingResult> TrainCoreAsync(
        TrainingRequest request,
        IAsyncEnumerable<ReadOnlyMemory<byte>> rows,
        IReadOnlyCollection<string> notes,
        IReadOnlyCollection<string> warnings,
        bool trackOutcomes,
        CancellationToken cancellationToken
    )
    {
        _cluster.RequireStarted();
        var model = request.Model;
        List<string> tracking = [];
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _trainings[model] = ended.Task;
        TrainingResult result;
        try
        {
            result = await new ModelTraining(_cluster, request).RunAsync(
                rows,
                TrackAsync,
                cancellationToken
            );
        }
        finally
        {
            _trainings.TryRemove(new(model, ended.Task));
            ended.SetResult();
        }

        result = result with
        {
            Notes = [.. notes.Union(warnings).Union(result.Notes).Union(tracking)],
            Warnings = [.. warnings, .. result.Warnings, .. tracking],
        };
        foreach (var note in result.Notes.Union([result.Reason]))
            LogNote(
                _logger,
                result.Warnings.Contains(note) ? LogLevel.Warning : LogLevel.Information,
                model,
                note
            );
        return result;

        async Task TrackAsync()
        {
            if (trackOutcomes && !await _cluster.TryTrackOutcomesAsync(model, cancellationToken))
                tracking.Add(
                    "Outcomes cannot be reported yet, because TrackOutcomesAsync needs the role operator."
                );
        }
    }

    [LoggerMessage(Message = "Model {Model}: {Note}")]
    private static partial void LogNote(ILogger logger, LogLevel level, string model, string note);
}
