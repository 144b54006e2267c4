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
    private static readonly TimeSpan UpgradeCheckInterval = TimeSpan.FromMinutes(1);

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
            Rule = definition.Rule is null
                ? null
                : definition.Rule with
                {
                    Status = _calibration ?? new(ml.Cluster, definition.Name, ml.Logger),
                },
            Key = definition.Columns.Roles.Key,
            Routing = RowRouting<TRow>.Of(definition.RoutingKey),
        };
        Setup = new(ml, definition.Name, typeof(TRow), CheckLoopAsync, SetUpOnceAsync)
        {
            FollowUp = AddRuleAsync,
        };
    }

    public string Name => _predictor.Name;

    public BackgroundSetup Setup { get; }

    private async Task SetUpOnceAsync(CancellationToken stopping)
    {
        if (await _setup.StartRuleAsync(stopping))
        {
            await _predictor.RebindAsync(stopping);
            await _predictor.Rule!.Status!.ReadAsync(stopping);
            Setup.BeginServing();
        }

        await _setup.TrainAsync(stopping);
        await _predictor.CheckAsync(stopping);
        await _setup.StartLoopAsync(waits: true, stopping);
        await _predictor.RebindAsync(stopping);
        if (_calibration is not null)
            await _calibration.ReadAsync(stopping);
    }

    // Another silo may have registered the rule, but not turned its loop on yet.
    private async Task CheckLoopAsync(CancellationToken cancellationToken)
    {
        await _predictor.CheckAsync(cancellationToken);
        if (_predictor.RuleColumn is { IsServed: true, IsKept: false })
            throw new InvalidInputException($"Continuous training of the model '{Name}' is off.");
    }

    private async Task AddRuleAsync(CancellationToken stopping)
    {
        for (var isDeferred = _setup.IsRuleDeferred; isDeferred; )
        {
            await Task.Delay(UpgradeCheckInterval, TimeProvider.System, stopping);
            try
            {
                await _setup.StartLoopAsync(waits: false, stopping);
                await _predictor.RebindAsync(stopping);
                isDeferred = _setup.IsRuleDeferred;
            }
            catch (Exception error) when (error is OrleansMlException or InvalidInputException)
            {
                // Silos restart during an upgrade.
            }
        }
    }

    /// <summary>Waits for a version. Returns why there is none if the rule can predict instead, and otherwise null.</summary>
    private async ValueTask<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Setup.WaitForVersionAsync(cancellationToken);
            return null;
        }
        catch (OrleansMlException error) when (_predictor.Rule is not null)
        {
            return error.Message;
        }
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
        if (await FindObstacleAsync(cancellationToken) is { } obstacle)
            return _predictor.Rule!.PredictAlone(row, obstacle);
        return await _predictor.PredictAsync(row, cancellationToken);
    }

    public async Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        if (await FindObstacleAsync(cancellationToken) is { } obstacle)
            return rows.Select(row => _predictor.Rule!.PredictAlone(row, obstacle)).ToArray();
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

    public async Task<bool> ReportOutcomeAsync(
        string? predictionId,
        TLabel actual,
        CancellationToken cancellationToken = default
    )
    {
        // A silo with another label may have made the prediction.
        await Setup.WaitForVersionAsync(cancellationToken);
        return await _predictor.ReportOutcomeAsync(predictionId, actual, cancellationToken);
    }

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
