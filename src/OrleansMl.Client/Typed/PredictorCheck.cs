using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;

namespace OrleansMl.Client.Typed;

/// <summary>Checks a registered predictor once the silo or the Orleans client has started.</summary>
internal sealed partial class PredictorCheck(
    string model,
    Func<CancellationToken, Task> check,
    ILogger? logger
) : IHostedLifecycleService
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await check(cancellationToken)
                .WaitAsync(Timeout, TimeProvider.System, cancellationToken);
        }
        // The application may train a model for its class later, and must be able to start during an outage.
        catch (Exception error)
            when (error is OrleansMlException or TimeoutException or InvalidInputException)
        {
            LogUnchecked(logger ?? NullLogger.Instance, model, error.Message);
        }
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        LogLevel.Warning,
        "The model {Model} will be checked against its class at the first prediction: {Reason}"
    )]
    private static partial void LogUnchecked(ILogger logger, string model, string reason);
}
