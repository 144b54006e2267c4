using System.Net;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using OrleansMl.Client.Typed.Lifecycle;
using OrleansMl.Contracts;
using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Retries the setup of a registered model or recommender, and holds its calls back until a version serves them.</summary>
/// <param name="row">The application's class, for messages.</param>
/// <param name="check">Fails as invalid or not found if no version serves the class.</param>
/// <param name="setUp">One attempt, which any number of silos may repeat.</param>
internal sealed partial class BackgroundSetup(
    OrleansMlContext ml,
    string model,
    Type row,
    Func<CancellationToken, Task> check,
    Func<CancellationToken, Task> setUp
)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetry = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _served = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    // Ends with the running attempt's error, or with null once the model is set up.
    private volatile TaskCompletionSource<Exception?> _attempt = NewAttempt();
    private volatile Exception? _failure;
    private volatile bool _isHopeless;
    private volatile bool _wasMissing;
    private volatile bool _isServed;

    /// <summary>Runs after the setup has succeeded, until it ends or the host stops.</summary>
    public Func<CancellationToken, Task>? FollowUp { get; init; }

    /// <summary>Lets calls through before the setup has ended.</summary>
    public void BeginServing()
    {
        _isServed = true;
        _served.TrySetResult();
    }

    /// <summary>Repeats the setup until it succeeds or the host stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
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
            await retry.ExecuteAsync(AttemptAsync, stopping);
            _isServed = true;
            _attempt.SetResult(null);
            await (FollowUp?.Invoke(stopping) ?? Task.CompletedTask);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            _attempt.TrySetResult(
                new OperationCanceledException("The host has stopped.", stopping)
            );
        }
    }

    private void FailAttempt(Exception error, TimeSpan retryDelay)
    {
        LogFailed(ml.Logger, model, retryDelay.TotalSeconds, error.Message, error);
        var failed = _attempt;
        _failure = error;
        _isHopeless = IsLasting(error) || retryDelay > VersionSelector.TrainingWait / 4;
        _wasMissing = false;
        _attempt = NewAttempt();
        failed.SetResult(error);
    }

    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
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

    private async ValueTask AttemptAsync(CancellationToken stopping)
    {
        _wasMissing = !await IsServedAsync(stopping);
        await setUp(stopping);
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

    private async Task<bool> IsServedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await check(cancellationToken);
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

    public ValueTask WaitForVersionAsync(CancellationToken cancellationToken) =>
        _isServed ? default : new(WaitForFirstVersionAsync(cancellationToken));

    // A first version is served a moment before its loop is on, and predictions of that moment would never be learned.
    private async Task WaitForFirstVersionAsync(CancellationToken cancellationToken)
    {
        ml.Cluster.RequireStarted();
        var attempt = _attempt.Task;
        if (_wasMissing || !await IsServedAsync(cancellationToken))
        {
            // No call waits for a retry that is far off, or that will fail in the same way.
            if (_isHopeless)
                throw DescribeMissing();

            await ((Task)Task.WhenAny(attempt, _served.Task))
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
            $"The model '{model}' has no version for {row.Name} yet. "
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
        LogLevel.Warning,
        "Model {Model} does not learn, because an operator stopped its continuous training. 'oml model retrain --continuous' starts it again"
    )]
    public static partial void LogStopped(ILogger logger, string model);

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
