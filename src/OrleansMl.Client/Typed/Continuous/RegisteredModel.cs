using System.Net;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Typed.Explanations;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>The predictor of <c>AddModel</c>. It sets its model up, and holds calls back until a version serves the class.</summary>
internal sealed partial class RegisteredModel<TRow, TLabel> : IPredictor<TRow, TLabel>
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetry = TimeSpan.FromMinutes(1);

    private readonly Predictor<TRow, TLabel> _predictor;
    private readonly ModelSetup<TRow, TLabel> _setup;
    private readonly CalibrationCache? _calibration;
    private readonly IClusterCalls _cluster;
    private readonly ILogger _logger;
    private readonly bool _hasKey;

    // Ends with the running attempt's error, or with null once the model is set up.
    private volatile TaskCompletionSource<Exception?> _attempt = NewAttempt();
    private volatile Exception? _failure;
    private volatile bool _wasMissing;
    private volatile bool _isServed;

    public RegisteredModel(
        IServiceProvider services,
        ModelDefinition<TRow, TLabel> definition,
        Func<IServiceProvider, IEnumerable<TRow>> rows
    )
    {
        var ml = services.GetRequiredService<OrleansMlContext>();
        _cluster = ml.Cluster;
        _logger = ml.Logger;
        _hasKey = definition.Policy.Key is not null;
        _setup = new(services, ml, definition, rows);
        _calibration = definition.IsCalibrated ? new(_cluster, definition.Name, _logger) : null;

        // This class does the waiting, which also covers the start of the loop.
        var selector = new VersionSelector(
            _cluster,
            definition.Name,
            definition.RowClass,
            Serving.InferenceCallOptions.Default,
            _logger
        );
        _predictor = new(
            _cluster,
            definition.Name,
            definition.Label,
            Serving.InferenceCallOptions.Default,
            selector,
            _logger
        )
        {
            Windows = definition.Columns.Windows?.For(definition.Name),
            Calibration = _calibration,
        };
    }

    public string Name => _predictor.Name;

    /// <summary>Repeats the setup until it succeeds or the host stops.</summary>
    public async Task SetUpAsync(CancellationToken stopping)
    {
        var retry = new ResiliencePipelineBuilder()
            .AddRetry(
                new RetryStrategyOptions
                {
                    MaxRetryAttempts = int.MaxValue,
                    Delay = FirstRetry,
                    MaxDelay = MaxRetry,
                    BackoffType = DelayBackoffType.Exponential,
                    ShouldHandle = args =>
                        new(
                            args.Outcome.Exception is not null && !stopping.IsCancellationRequested
                        ),
                    OnRetry = args =>
                    {
                        FailAttempt(args.Outcome.Exception!, args.RetryDelay);
                        return default;
                    },
                }
            )
            .Build();
        try
        {
            await retry.ExecuteAsync(SetUpOnceAsync, stopping);
            _isServed = true;
            _attempt.SetResult(null);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            _attempt.SetResult(new OperationCanceledException("The host has stopped.", stopping));
        }
    }

    private async ValueTask SetUpOnceAsync(CancellationToken stopping)
    {
        _wasMissing = !await IsServedAsync(stopping);
        await _setup.TrainAsync(stopping);
        await _predictor.CheckAsync(stopping);
        await _setup.StartLoopAsync(stopping);
        await _predictor.RebindAsync(stopping);
        if (_calibration is not null)
            await _calibration.ReadAsync(stopping);
    }

    private void FailAttempt(Exception error, TimeSpan retryDelay)
    {
        LogFailed(_logger, Name, retryDelay.TotalSeconds, error.Message, error);
        var failed = _attempt;
        _failure = error;
        _wasMissing = false;
        _attempt = NewAttempt();
        failed.SetResult(error);
    }

    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var attempt = _attempt;
            if (await attempt.Task.WaitAsync(cancellationToken) is not { } error)
                return;
            if (attempt == _attempt || IsLasting(error))
                ExceptionDispatchInfo.Throw(error);
        }
    }

    public Task CheckAsync(CancellationToken cancellationToken = default) =>
        _predictor.CheckAsync(cancellationToken);

    public async Task<Prediction<TLabel>> PredictAsync(
        TRow row,
        CancellationToken cancellationToken = default
    )
    {
        await WaitForVersionAsync(cancellationToken);
        return await _predictor.PredictAsync(row, cancellationToken);
    }

    public async Task<IReadOnlyList<Prediction<TLabel>>> PredictManyAsync(
        IReadOnlyList<TRow> rows,
        CancellationToken cancellationToken = default
    )
    {
        await WaitForVersionAsync(cancellationToken);
        return await _predictor.PredictManyAsync(rows, cancellationToken);
    }

    public async Task<Explanation<TLabel>> ExplainAsync(
        TRow row,
        ExplanationRequest? options = null,
        CancellationToken cancellationToken = default
    )
    {
        await WaitForVersionAsync(cancellationToken);
        return await _predictor.ExplainAsync(row, options, cancellationToken);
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
        await WaitForVersionAsync(cancellationToken);
        return await _predictor.ReportOutcomeByKeyAsync(key, actual, cancellationToken);
    }

    public async Task<bool> ReportUnobservableByKeyAsync(
        object key,
        CancellationToken cancellationToken = default
    )
    {
        RequireKey();
        await WaitForVersionAsync(cancellationToken);
        return await _predictor.ReportUnobservableByKeyAsync(key, cancellationToken);
    }

    public async Task<RetrainingStatus> RetrainAsync(CancellationToken cancellationToken = default)
    {
        await WaitUntilReadyAsync(cancellationToken);
        return await _predictor.RetrainAsync(cancellationToken);
    }

    private static TaskCompletionSource<Exception?> NewAttempt() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Checks whether a retry would fail in the same way until someone changes the code, the rows or the roles.</summary>
    private static bool IsLasting(Exception error) =>
        error
            is InvalidInputException
                or OrleansMlException
                {
                    Status: HttpStatusCode.BadRequest
                        or HttpStatusCode.Unauthorized
                        or HttpStatusCode.Forbidden
                }
                or OrleansMlException { Code: OrleansMlErrorCodes.TaskFailed };

    private void RequireKey()
    {
        if (!_hasKey)
            throw new InvalidInputException(
                $"Outcomes of the model '{Name}' cannot be reported by key. Set Key in the options of AddModel."
            );
    }

    private async Task<bool> IsServedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _predictor.CheckAsync(cancellationToken);
            return true;
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or OrleansMlException { Code: OrleansMlErrorCodes.NotFound }
            )
        {
            return false;
        }
    }

    private ValueTask WaitForVersionAsync(CancellationToken cancellationToken) =>
        _isServed ? default : new(WaitForFirstVersionAsync(cancellationToken));

    // A first version is served a moment before its loop is on, and predictions of that moment would never be learned.
    private async Task WaitForFirstVersionAsync(CancellationToken cancellationToken)
    {
        _cluster.RequireStarted();
        var attempt = _attempt.Task;
        if (_wasMissing || !await IsServedAsync(cancellationToken))
        {
            await ((Task)attempt)
                .WaitAsync(VersionSelector.TrainingWait, TimeProvider.System, cancellationToken)
                .ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                        | ConfigureAwaitOptions.ContinueOnCapturedContext
                );
            cancellationToken.ThrowIfCancellationRequested();
            if (!await IsServedAsync(cancellationToken))
                throw DescribeMissing();
        }
        _isServed = true;
    }

    private OrleansMlException DescribeMissing() =>
        new(
            HttpStatusCode.ServiceUnavailable,
            OrleansMlErrorCodes.Unavailable,
            $"The model '{Name}' has no version for {typeof(TRow).Name} yet. "
                + (
                    _failure is { } failure
                        ? $"Its setup has failed, and is being retried: {failure.Message}"
                        : Invariant(
                            $"Its first training begins once the host has started, and did not end within {VersionSelector.TrainingWait.TotalSeconds} seconds. Await WaitUntilReadyAsync before you predict."
                        )
                ),
            innerException: _failure
        );

    [LoggerMessage(
        LogLevel.Error,
        "Model {Model} could not be set up, which is retried in {Seconds} s: {Reason}"
    )]
    private static partial void LogFailed(
        ILogger logger,
        string model,
        double seconds,
        string reason,
        Exception error
    );
}
