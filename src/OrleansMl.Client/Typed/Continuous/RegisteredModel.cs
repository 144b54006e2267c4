using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Client.Typed.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>The predictor of <c>AddModel</c>. It sets its model up, and holds calls back until a version serves the class.</summary>
internal sealed class RegisteredModel<TRow, TLabel> : IPredictor<TRow, TLabel>
{
    private readonly Predictor<TRow, TLabel> _predictor;
    private readonly ModelSetup<TRow, TLabel> _setup;
    private readonly CalibrationCache? _calibration;
    private readonly bool _hasKey;

    public RegisteredModel(
        IServiceProvider services,
        ModelDefinition<TRow, TLabel> definition,
        Func<IServiceProvider, IEnumerable<TRow>> rows
    )
    {
        var ml = services.GetRequiredService<OrleansMlContext>();
        _hasKey = definition.Policy.Key is not null;
        _setup = new(services, ml, definition, rows);
        _calibration = definition.IsCalibrated ? new(ml.Cluster, definition.Name, ml.Logger) : null;

        // The setup does the waiting, which also covers the start of the loop.
        var selector = new VersionSelector(
            ml.Cluster,
            definition.Name,
            definition.RowClass,
            Serving.InferenceCallOptions.Default,
            ml.Logger
        );
        _predictor = new(
            ml.Cluster,
            definition.Name,
            definition.Label,
            Serving.InferenceCallOptions.Default,
            selector,
            ml.Logger
        )
        {
            Windows = definition.Columns.Windows?.For(definition.Name),
            Calibration = _calibration,
            Routing = RowRouting<TRow>.Of(definition.RoutingKey),
        };
        Setup = new(ml, definition.Name, typeof(TRow), _predictor.CheckAsync, SetUpOnceAsync);
    }

    public string Name => _predictor.Name;

    public BackgroundSetup Setup { get; }

    private async Task SetUpOnceAsync(CancellationToken stopping)
    {
        await _setup.TrainAsync(stopping);
        await _predictor.CheckAsync(stopping);
        await _setup.StartLoopAsync(stopping);
        await _predictor.RebindAsync(stopping);
        if (_calibration is not null)
            await _calibration.ReadAsync(stopping);
    }

    public Task WaitUntilReadyAsync(CancellationToken cancellationToken = default) =>
        Setup.WaitUntilReadyAsync(cancellationToken);

    public Task CheckAsync(CancellationToken cancellationToken = default) =>
        _predictor.CheckAsync(cancellationToken);

    public async Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.PredictAsync(row, cancellationToken);
    }

    public async Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.PredictManyAsync(rows, cancellationToken);
    }

    public async Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ExplainAsync(row, options, cancellationToken);
    }

    public async Task<Explanation<TLabel>> ExplainAsync(
        string? predictionId,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ExplainAsync(predictionId, options, cancellationToken);
    }

    public async Task<Explanation<TLabel>> ExplainByKeyAsync(
        object key,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ExplainByKeyAsync(key, options, cancellationToken);
    }

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportOutcomeAsync(predictionId, actual, cancellationToken);

    public Task<bool> ReportOutcomeAsync(
        string? predictionId,
        OutcomeReport outcome,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportOutcomeAsync(predictionId, outcome, cancellationToken);

    public Task<bool> ReportUnobservableAsync(
        string? predictionId,
        CancellationToken cancellationToken = default
    ) => _predictor.ReportUnobservableAsync(predictionId, cancellationToken);

    public async Task<bool> ReportOutcomeByKeyAsync(
        object key,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        RequireKey();
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ReportOutcomeByKeyAsync(key, actual, cancellationToken);
    }

    public async Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    )
    {
        RequireKey();
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ReportUnobservableByKeyAsync(key, cancellationToken);
    }

    public async Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default)
    {
        await WaitUntilReadyAsync(cancellationToken);
        return await _predictor.RetrainAsync(cancellationToken);
    }

    public async Task<RetrainingReport> GetReportAsync(
        DateTimeOffset since,
        DateTimeOffset? until = null,
        CancellationToken cancellationToken = default
    )
    {
        await WaitUntilReadyAsync(cancellationToken);
        return await _predictor.GetReportAsync(since, until, cancellationToken);
    }

    private void RequireKey()
    {
        if (!_hasKey)
            throw new InvalidInputException(
                $"Outcomes of the model '{Name}' cannot be reported by key. Set Key in the options of AddModel."
            );
    }
}
