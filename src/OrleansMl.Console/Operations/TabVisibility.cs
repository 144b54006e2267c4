using Microsoft.JSInterop;

namespace OrleansMl.Console.Operations;

/// <summary>Tracks whether the browser shows the tab of a live page.</summary>
internal sealed class TabVisibility : IDisposable
{
    private readonly DotNetObjectReference<TabVisibility> _reference;
    private TaskCompletionSource? _shown;

    public TabVisibility() => _reference = DotNetObjectReference.Create(this);

    /// <summary>Completes when a hidden tab is shown again; null while the tab is visible.</summary>
    public Task? Shown => _shown?.Task;

    /// <summary>Asks <c>console.js</c> to report every change.</summary>
    public async Task WatchAsync(IJSRuntime script, CancellationToken cancellationToken)
    {
        try
        {
            await script.InvokeVoidAsync("reportVisibility", cancellationToken, _reference);
        }
        catch (Exception error) when (error is JSException or JSDisconnectedException)
        {
            // The page is then refreshed as if it were always visible.
        }
    }

    /// <summary>Called by the browser.</summary>
    [JSInvokable]
    public void SetHidden(bool isHidden)
    {
        if (isHidden)
        {
            _shown ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return;
        }

        _shown?.SetResult();
        _shown = null;
    }

    public void Dispose() => _reference.Dispose();
}
