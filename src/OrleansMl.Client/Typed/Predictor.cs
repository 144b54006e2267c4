using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Rows;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Serving.Typed;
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
    ILogger logger
) : IPredictor<TRow, TLabel>
{
    private const int MaxVersions = 16;
    private const int MaxAttempts = 8;

    private readonly ConcurrentDictionary<int, Binding> _versions = new();
    private volatile Binding? _current;

    public string Name => name;

    public Task CheckAsync(CancellationToken cancellationToken = default) =>
        BindCurrentAsync(cancellationToken);

    /// <summary>Binds the class to the version that is being served, and returns its number.</summary>
    public async Task<int> FindVersionAsync(CancellationToken cancellationToken) =>
        (await BindCurrentAsync(cancellationToken)).Version;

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
        var isNumber = (await BindAsync(id.Version, cancellationToken)).Labels.IsRegression;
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
        var binding = _current ?? await BindCurrentAsync(cancellationToken);
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            InferenceResponse response;
            try
            {
                response = await cluster.InferAsync(
                    name,
                    new() { Inputs = binding.Inputs.Make(rows) },
                    options,
                    cancellationToken
                );
            }
            catch (Exception error)
                when (error
                        is InvalidInputException
                            or OrleansMlException { Code: OrleansMlErrorCodes.InvalidInput }
                )
            {
                // Requests may now be routed to a version with other inputs.
                var before = binding;
                if ((binding = await BindCurrentAsync(cancellationToken)).Version == before.Version)
                    throw;
                continue;
            }

            try
            {
                var served =
                    response.Version == binding.Version
                        ? binding
                        : _current = await BindAsync(response.Version, cancellationToken);
                if (ReferenceEquals(served, binding) || served.Inputs.Fits(binding.Inputs))
                    return served.Labels.Read(response, rows.Count);
                binding = served;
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

    private async Task<Binding> BindCurrentAsync(CancellationToken cancellationToken) =>
        _current = Bind(await cluster.Inference.DescribeAsync(name, options, cancellationToken));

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
