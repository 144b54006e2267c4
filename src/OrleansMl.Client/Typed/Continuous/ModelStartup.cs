using Microsoft.Extensions.Hosting;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Sets a registered model up in the background, once the silo or the Orleans client has started.</summary>
/// <param name="resolve">Creates the model's predictor.</param>
internal sealed class ModelStartup(Func<object> resolve) : IHostedLifecycleService, IDisposable
{
    // A promotion cannot be cancelled, and the next start finishes it.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;
    private bool _isDisposed;

    /// <summary>Stays null if a fake has replaced the predictor.</summary>
    public Func<CancellationToken, Task>? SetUp { get; set; }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        resolve();
        var stopping = _stopping.Token;
        if (SetUp is { } setUp)
            _running = Task.Run(() => setUp(stopping), CancellationToken.None);
        return Task.CompletedTask;
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_isDisposed)
            return;

        await _stopping.CancelAsync();
        await _running
            .WaitAsync(StopTimeout, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The container disposes it once for each of its two registrations.
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;

        _stopping.Cancel();
        _stopping.Dispose();
    }
}
