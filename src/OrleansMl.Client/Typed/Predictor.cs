using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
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

    public async Task CheckAsync(CancellationToken cancellationToken = default) =>
        _current = await selector.SelectAsync(Bind, cancellationToken);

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

    public async Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(actual);
        var id = Parse(predictionId).Id;
        var isNumber = (await BindForOutcomeAsync(id.Version, cancellationToken))
            .Labels
            .IsRegression;
        var outcome = new OutcomeReport
        {
            Label = isNumber ? null : Cells.ToText(actual),
            Actual = isNumber ? Cells.ToNumber(actual) : null,
        };

        return await ReportOutcomeAsync(predictionId, outcome, cancellationToken);
    }

    public async Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(outcome);
        var (id, row) = Parse(predictionId);
        var identified = outcome with
        {
            Id = outcome.Id ?? predictionId,
            Prediction = id,
            Row = row,
        };

        var result = await cluster.ReportAsync(name, identified, cancellationToken);
        var hasGroundTruth = outcome is not { Label: null, Actual: null, Spans: null };
        if (result.Late == 0 && (!hasGroundTruth || result.Quality?.Unknown == 0))
            return true;

        LogNotJoined(
            logger,
            predictionId!,
            name,
            result.Late > 0
                ? "it is older than traffic.feedbackWindowSeconds"
                : result.Quality?.Warning ?? "its prediction was not stored"
        );
        return false;
    }

    private (PredictionId Id, int Row) Parse(string? text)
    {
        if (text is null)
            throw new InvalidInputException(
                $"The prediction has no ID. Call TrackOutcomesAsync for the model '{name}', and request no version number."
            );

        var parts = text.Split('.', 2);
        var row = 0;
        return
            PredictionId.TryParse(parts[0], null, out var id)
            && (
                parts.Length == 1
                || int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out row)
            )
            ? (id, row)
            : throw new InvalidInputException(
                $"Expected the Id of a prediction, such as 7-3-19ab3c4d5e6-9f3a01c2b4d5e6f7, got '{text}'."
            );
    }

    private async ValueTask<Prediction<TLabel>[]> RunAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken
    )
    {
        var selected = _current ?? await SelectAsync(cancellationToken);
        InferenceCallOptions? pinned = null;
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            var binding = selected.Binding;
            InferenceResponse response;
            try
            {
                response = await cluster.InferAsync(
                    name,
                    new() { Inputs = binding.Inputs.Make(rows) },
                    pinned ?? selected.Options,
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
                )
                    return served.Labels.Read(response, rows.Count);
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
        return _current = selected;
    }

    private async ValueTask<Binding> BindForOutcomeAsync(
        int version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await BindAsync(version, cancellationToken);
        }
        catch (InvalidInputException)
        {
            // A silo with another class made the prediction.
            return (_current ?? await SelectAsync(cancellationToken)).Binding;
        }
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
        if (_versions.Count >= MaxVersions)
            _versions.Clear();

        return _versions[model.Version] = new Binding(
            model.Version,
            new InputMapping<TRow>(model, label),
            new LabelReader<TLabel>(model, label)
        );
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The outcome of prediction {Id} of model {Model} was not counted, because {Reason}"
    )]
    private static partial void LogNotJoined(
        ILogger logger,
        string id,
        string model,
        string reason
    );

    private sealed record Binding(
        int Version,
        InputMapping<TRow> Inputs,
        LabelReader<TLabel> Labels
    );
}
