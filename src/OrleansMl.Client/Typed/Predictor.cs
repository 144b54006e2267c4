using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Client.Typed.Continuous;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Routing;
using OrleansMl.Client.Typed.Rules;
using OrleansMl.Client.Typed.Windows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed;

/// <summary>Binds the class to each version that serves a request, because versions can differ in their columns and classes.</summary>
internal sealed partial class Predictor<TRow, TLabel>(
    IClusterCalls cluster,
    string name,
    RowMember? label,
    InferenceCallOptions options,
    VersionSelector selector,
    ILogger logger
) : IPredictor<TRow, TLabel>
{
    private const int MaxVersions = 16;
    private const int MaxAttempts = 8;

    private readonly ConcurrentDictionary<int, Binding> _versions = new();

    // The versions that requests were routed to, and that were then found to serve this class.
    private readonly ConcurrentDictionary<int, bool> _confirmed = new();
    private volatile SelectedVersion<Binding>? _current;

    public string Name => name;

    /// <summary>Throws <see cref="InvalidInputException"/> if a version was trained for another task.</summary>
    public Action<ModelDescription>? CheckTask { get; init; }

    /// <summary>The events of the class's window features, to which each predicted row is added; null if it has none.</summary>
    public WindowEvents? Windows { get; init; }

    /// <summary>The member by which the class reports outcomes, if it has declared one.</summary>
    public RowMember? Key { get; init; }

    /// <summary>Null unless intervals or calibrated probabilities were requested.</summary>
    public CalibrationCache? Calibration { get; init; }

    /// <summary>Null unless the rows have a routing key.</summary>
    public RowRouting<TRow>? Routing { get; init; }

    /// <summary>The application's rule, whose prediction is sent with each row; null if it has none.</summary>
    public ApplicationRule<TRow, TLabel>? Rule { get; init; }

    /// <summary>How the version that was last selected takes the rule's predictions; null without a rule.</summary>
    public RuleColumn? RuleColumn => _current?.Binding.Rule;

    /// <summary>Forgets the versions' descriptions, which change with the settings of continuous training.</summary>
    public Task RebindAsync(CancellationToken cancellationToken)
    {
        _versions.Clear();
        return CheckAsync(cancellationToken);
    }

    public async Task CheckAsync(CancellationToken cancellationToken = default)
    {
        var selected = await selector.SelectAsync(Bind, cancellationToken);
        _current = selected;
        foreach (var warning in selected.Binding.Inputs.FindWarnings())
            WarnOnce(selected.Binding, warning, warning);
    }

    /// <exception cref="InvalidInputException">The class does not fit the version.</exception>
    public void Check(ModelDescription model) => Bind(model);

    public async Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    ) => (await RunAsync(new[] { row }, cancellationToken))[0];

    public async Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(rows);
        return rows.Count == 0 ? [] : await RunAsync(rows, cancellationToken);
    }

    public async Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) =>
        await RunAsync(
            [row],
            new() { Explain = options ?? new() { Method = ExplanationMethod.ShapleySampling } },
            static (response, inputs, predictions) =>
                ExplanationReader.Read(response, inputs, predictions[0]),
            cancellationToken
        );

    public async Task<Explanation<TLabel>> ExplainAsync(
        string? predictionId,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        var (id, row) = PredictionIds.Parse(predictionId, name);
        return await ExplainStoredAsync(
            new()
            {
                Prediction = id,
                Row = row,
                Explain = options,
            },
            cancellationToken
        );
    }

    public async Task<Explanation<TLabel>> ExplainByKeyAsync(
        object key,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    ) =>
        await ExplainStoredAsync(
            new() { Key = OutcomeReports.FormatKey(key), Explain = options },
            cancellationToken
        );

    private async Task<Explanation<TLabel>> ExplainStoredAsync(
        StoredPredictionQuery query,
        CancellationToken cancellationToken
    )
    {
        var stored = await cluster.ExplainAsync(name, query, cancellationToken);
        var labels = (_current ?? await SelectAsync(cancellationToken)).Binding.Labels;
        var served = labels.Read(stored.Calibrated ?? stored.Served);
        return StoredExplanations.Read<TRow, TLabel>(stored, served, label);
    }

    /// <summary>Returns the class's mapping and the reference of its version, for a call that sends no tensors.</summary>
    public async Task<(InputMapping<TRow> Inputs, string? Reference)> ResolveAsync(
        CancellationToken cancellationToken
    )
    {
        var selected = await SelectAsync(cancellationToken);
        return (selected.Binding.Inputs, selected.Options.Reference);
    }

    /// <summary>Predicts rows with the version that serves the class.</summary>
    /// <param name="read">Builds the result, before the response is released.</param>
    public ValueTask<TResult> RunAsync<TResult>(
        IReadOnlyList<TRow> rows,
        InferenceParameters parameters,
        Func<InferenceResponse, InputMapping<TRow>, Prediction<TLabel>[], TResult> read,
        CancellationToken cancellationToken
    ) => RunAsync(rows, Routing?.KeyOf(rows), parameters, read, cancellationToken);

    private async ValueTask<TResult> RunAsync<TResult>(
        IReadOnlyList<TRow> rows,
        string? key,
        InferenceParameters parameters,
        Func<InferenceResponse, InputMapping<TRow>, Prediction<TLabel>[], TResult> read,
        CancellationToken cancellationToken
    )
    {
        var selected = _current;
        if (selected is null || selected.TryBeginRecheck())
            selected = await SelectAsync(cancellationToken);

        if (Calibration?.First is { IsCompleted: false } calibrated)
            await calibrated.WaitAsync(cancellationToken);

        var ruled = Rule?.CallAll(rows);
        InferenceCallOptions? pinned = null;
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var binding = selected.Binding;
            var notes = new RowNotes();
            InferenceResponse response;
            try
            {
                var inputs = binding.Extras.AddTo(binding.Inputs.Make(rows, notes), rows);
                response = await cluster.InferAsync(
                    name,
                    new()
                    {
                        Inputs = binding.Rule?.AddTo(inputs, ruled!) ?? inputs,
                        Parameters = binding.IsRule ? InferenceParameters.None : parameters,
                    },
                    pinned
                        ?? (key is null ? selected.Options : selected.Options with { Key = key }),
                    cancellationToken
                );
            }
            catch (Exception error) when (pinned is null && MayBeOutdated(selected, error))
            {
                var before = selected;
                selected = await SelectAsync(cancellationToken);
                if (
                    selected.Binding.Version != binding.Version
                    || selected.Options != before.Options
                    || !selected.Binding.Extras.Fits(binding.Extras)
                )
                    continue;
                if (selected.Classes is null || error is InvalidInputException)
                    throw;

                // Silos learn of a promotion one by one, so the request and the description may have met different champions.
                pinned = selected.Pin(binding.Version);
                continue;
            }

            try
            {
                if (response.Version != binding.Version)
                    selected = await FollowAsync(selected, response.Version, cancellationToken);

                var served = selected.Binding;
                if (
                    served.Version == response.Version
                    && (ReferenceEquals(served, binding) || served.Inputs.Fits(binding.Inputs))
                    && (served.IsRule == binding.IsRule || parameters.Explain is null)
                )
                    return read(
                        response,
                        served.Inputs,
                        Read(
                            served,
                            response,
                            rows,
                            ruled,
                            ReferenceEquals(served, binding) ? notes : null
                        )
                    );
            }
            finally
            {
                response.Release();
            }
        }

        throw new InvalidInputException(
            $"The traffic of the model '{name}' is split between versions with different inputs. Request one version."
        );
    }

    public Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    ) => cluster.GetRetrainingReportAsync(name, since, until, cancellationToken);

    private ValueTask<Prediction<TLabel>[]> RunAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken
    ) =>
        Windows is null
            ? InferAsync(rows, cancellationToken)
            : InferWithWindowsAsync(Windows, rows, cancellationToken);

    private ValueTask<Prediction<TLabel>[]> InferAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken
    ) =>
        Routing?.KeyOf(rows) is var key && key is KeyedSplit.MixedKeys
            ? InferMixedAsync(rows, cancellationToken)
            : InferAsync(rows, key, cancellationToken);

    private ValueTask<Prediction<TLabel>[]> InferMixedAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken
    ) =>
        Routing!.PredictMixedAsync(
            rows,
            (some, key) => InferAsync(some, key, cancellationToken),
            () =>
                cluster.Inference.DescribeAsync(
                    name,
                    _current?.Options ?? options,
                    cancellationToken
                )
        );

    private ValueTask<Prediction<TLabel>[]> InferAsync(
        IReadOnlyList<TRow> rows,
        string? key,
        CancellationToken cancellationToken
    ) =>
        RunAsync(
            rows,
            key,
            InferenceParameters.None,
            static (_, _, predictions) => predictions,
            cancellationToken
        );

    private async ValueTask<Prediction<TLabel>[]> InferWithWindowsAsync(
        WindowEvents windows,
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken
    )
    {
        var events = windows.ToMessages(rows);

        // A row that the model rejects should not count, but rows that count for each other must be published first.
        var predictions = windows.ShareEntity(rows)
            ? null
            : await InferAsync(rows, cancellationToken);
        string? note = null;
        try
        {
            await windows.PublishAsync(cluster, events, cancellationToken);
            if (predictions is null)
                await Task.Delay(WindowEvents.Propagation, TimeProvider.System, cancellationToken);
        }
        catch (OrleansMlException error)
        {
            note =
                $"The row is missing from the windows of later rows until it is predicted again: {error.Message}";
            LogNote(logger, name, note);
        }

        predictions ??= await InferAsync(rows, cancellationToken);
        return note is null
            ? predictions
            : Array.ConvertAll(predictions, each =>
                each with
                {
                    Notes = (string[])[.. each.Notes, note],
                }
            );
    }

    /// <param name="notes">Null if the request was built for another version, which may know other categories.</param>
    private Prediction<TLabel>[] Read(
        Binding served,
        InferenceResponse response,
        IReadOnlyList<TRow> rows,
        RuleValue<TLabel>[]? ruled,
        RowNotes? notes
    )
    {
        if (notes is null)
        {
            notes = new RowNotes();
            served.Inputs.Make(rows, notes);
        }

        var calibration = Calibration?.Current;
        Calibration?.Observe(response.Version);
        var isCalibrated =
            Calibration is not null && (!served.IsRule || served.Labels.IsRegression);
        for (var row = 0; isCalibrated && calibration is null && row < rows.Count; row++)
            notes.Add(
                row,
                "calibration",
                "Continuous training has not computed a calibration yet, so there is no interval, and probabilities are the model's own."
            );

        for (var row = 0; response.IsUnstored && row < rows.Count; row++)
            notes.Add(row, "storage", InferenceResponse.UnstoredNote);

        var predictions = served.Labels.Read(response, rows.Count, notes, calibration);
        foreach (var (subject, note) in notes.BySubject?.AsEnumerable() ?? [])
            WarnOnce(served, subject, note);
        if (served.IsRule)
            Rule!.Complete(predictions, ruled!, served.Labels);
        else if (ApplicationRule<TRow, TLabel>.DescribeFailure(ruled) is { } failure)
            WarnOnce(served, "rule", failure);
        return predictions;
    }

    private void WarnOnce(Binding binding, string subject, string note)
    {
        if (binding.Logged.TryAdd(subject, true))
            LogNote(logger, name, note);
    }

    // Requests may now be routed to a version with other inputs, and the reference to a former champion expires.
    private static bool MayBeOutdated(SelectedVersion<Binding> selected, Exception error) =>
        error
            is InvalidInputException
                or OrleansMlException { Code: OrleansMlErrorCodes.InvalidInput }
        || (
            selected.IsEarlier && error is OrleansMlException { Code: OrleansMlErrorCodes.NotFound }
        );

    private async Task<SelectedVersion<Binding>> SelectAsync(CancellationToken cancellationToken) =>
        _current = await selector.SelectOrWaitAsync(Bind, cancellationToken);

    /// <summary>Binds the class to the version that responded, unless that version is meant for another class.</summary>
    private async Task<SelectedVersion<Binding>> FollowAsync(
        SelectedVersion<Binding> selected,
        int version,
        CancellationToken cancellationToken
    )
    {
        if (!_confirmed.ContainsKey(version))
        {
            selected = await SelectAsync(cancellationToken);
            if (selected.IsEarlier)
                return selected;
        }

        try
        {
            selected = selected with { Binding = await BindAsync(version, cancellationToken) };
        }
        catch (InvalidInputException) when (selected.Classes is not null)
        {
            // The description came from a silo that has not seen the promotion yet.
            return selected with { Options = selected.Pin(selected.Binding.Version) };
        }

        if (_confirmed.Count >= MaxVersions)
            _confirmed.Clear();
        _confirmed[version] = true;
        _current = selected;
        return selected;
    }

    private async ValueTask<Binding> BindAsync(int version, CancellationToken cancellationToken) =>
        _versions.GetValueOrDefault(version)
        ?? Bind(
            await cluster.Inference.DescribeAsync(
                name,
                options with
                {
                    Reference = version.ToString(CultureInfo.InvariantCulture),
                },
                cancellationToken
            )
        );

    // Never taken from the cache, because a model that was deleted and trained again reuses its version numbers.
    private Binding Bind(ModelDescription model)
    {
        CheckTask?.Invoke(model);
        if (_versions.Count >= MaxVersions)
            _versions.Clear();

        var rule = new RuleColumn(model);
        if (rule.IsServed && Rule is null)
            throw new InvalidInputException(
                $"The model '{name}' is served by an application's rule, because no trained version has beaten it. Register it with AddModel, and set Rule in its options."
            );

        var created = new Binding(
            model.Version,
            new InputMapping<TRow>(rule.Remove(), label),
            new LabelReader<TLabel>(model, label),
            new ExtraColumns<TRow>(model, label, Windows?.Time, Key),
            Rule is null ? null : rule
        );
        _versions[model.Version] = created;
        return created;
    }

    [LoggerMessage(LogLevel.Warning, "Model {Model}: {Note}")]
    private static partial void LogNote(ILogger logger, string model, string note);

    private sealed record Binding(
        int Version,
        InputMapping<TRow> Inputs,
        LabelReader<TLabel> Labels,
        ExtraColumns<TRow> Extras,
        RuleColumn? Rule
    )
    {
        public bool IsRule => Rule?.IsServed is true;

        /// <summary>The subjects of the notes that were logged, so that a frequent one does not flood the log.</summary>
        public ConcurrentDictionary<string, bool> Logged { get; } = new(StringComparer.Ordinal);
    }
}
