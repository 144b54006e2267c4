using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.JSInterop;
using OrleansMl.Console.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Operations;

/// <summary>
/// A part of a page that is rendered with the page and then, if the browser runs scripts, refreshed over a connection while its tab
/// is visible. Every refresh looks up the viewer again, so a revoked key closes the view.
/// </summary>
public abstract partial class LiveView : ComponentBase, IDisposable
{
    // Relative times such as "2 min ago" age even if the data does not change.
    private static readonly TimeSpan MaxTimeWithoutRendering = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop = new();
    private readonly TabVisibility _tab = new();
    private LiveTick? _tick;
    private CancellationTokenRegistration _stopping;
    private bool _hasStarted;
    private bool _hasSlot;

    /// <summary>The viewer's session cookie, or null if none is required. Like all parameters, it reaches the connection encrypted.</summary>
    [Parameter]
    public string? Session { get; set; }

    protected LiveState State { get; private set; }

    /// <summary>The reason the view is stale or closed.</summary>
    protected string? Problem { get; private set; }

    /// <summary>The time of the last refresh.</summary>
    protected DateTimeOffset ReadAt { get; private set; }

    [Inject]
    protected TimeProvider Time { get; set; } = null!;

    [Inject]
    private ConsoleSessions Sessions { get; set; } = null!;

    [Inject]
    private LiveViewSlots Slots { get; set; } = null!;

    [Inject]
    private LiveClock Clock { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    [Inject]
    private IOptions<ConsoleOptions> Options { get; set; } = null!;

    [Inject]
    private IHostApplicationLifetime Lifetime { get; set; } = null!;

    [Inject]
    private ILogger<LiveView> Logger { get; set; } = null!;

    /// <inheritdoc/>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (!disposing)
            return;
        _stopping.Dispose();
        _stop.Cancel();
        _stop.Dispose();
        _tab.Dispose();
        if (_hasSlot)
            Slots.Release();
        _hasSlot = false;
    }

    /// <inheritdoc/>
    public override async Task SetParametersAsync(ParameterView parameters)
    {
        // Reading before the first render keeps the prerendered content on the screen until its replacement is complete.
        parameters.SetParameterProperties(this);
        if (!_hasStarted)
            await StartAsync();
        await base.SetParametersAsync(ParameterView.Empty);
    }

    /// <inheritdoc/>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender || State == LiveState.Closed)
            return;
        var stop = _stop.Token;
        _hasSlot = Slots.TryTake();
        if (!_hasSlot)
        {
            State = LiveState.Full;
            StateHasChanged();
            return;
        }
        try
        {
            await _tab.WatchAsync(Script, stop);
            await FollowAsync(stop);
        }
        catch (Exception error)
            when (stop.IsCancellationRequested
                || Lifetime.ApplicationStopping.IsCancellationRequested
            )
        {
            // Nobody is viewing any more, and reads in flight at silo shutdown may throw anything.
            LogLeft(Logger, error, GetType().Name);
        }
    }

    /// <summary>Loads the view's data.</summary>
    private protected abstract Task ReadAsync(Caller viewer, CancellationToken cancellationToken);

    /// <summary>Whether the view's data is final.</summary>
    private protected virtual bool HasEnded => false;

    /// <summary>A value that changes whenever the content does. While it stays equal, the view is not rendered again; null renders every refresh.</summary>
    private protected virtual object? Revision => null;

    /// <summary>
    /// Reads once per refresh for all views that use the same key. The caller must check its viewer's access, and the reading must not
    /// depend on anything that the key leaves out. A page that has just been opened reads alone, so it shows the viewer's own changes.
    /// </summary>
    private protected Task<T> ShareAsync<T>(
        string key,
        Func<CancellationToken, Task<T>> read,
        CancellationToken cancellationToken
    ) => _tick?.ShareAsync(key, read).WaitAsync(cancellationToken) ?? read(cancellationToken);

    /// <summary>Refreshes the view until it has ended or is closed.</summary>
    private protected virtual async Task FollowAsync(CancellationToken cancellationToken)
    {
        var rendered = (State, Problem, Revision);
        var renderedAt = Time.GetTimestamp();
        while (State != LiveState.Closed && !HasEnded)
        {
            await WaitForRefreshAsync(cancellationToken);
            await TryReadAsync(cancellationToken);
            _tick = null;

            var current = (State, Problem, Revision);
            var isUnchanged = current.Revision is not null && current.Equals(rendered);
            if (isUnchanged && Time.GetElapsedTime(renderedAt) < MaxTimeWithoutRendering)
                continue;

            rendered = current;
            renderedAt = Time.GetTimestamp();
            StateHasChanged();
        }

        if (State == LiveState.Closed)
            return;
        SetState(LiveState.Over, problem: null);
        StateHasChanged();
    }

    /// <summary>Resolves the viewer and loads the data, displaying any error.</summary>
    private protected async Task TryReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await LookAsync(cancellationToken);
            SetState(LiveState.Live, problem: null);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            Fail(error);
        }
    }

    /// <summary>Resolves the viewer with their current permissions.</summary>
    private protected Task<Caller> ViewerAsync(CancellationToken cancellationToken) =>
        Sessions.ViewerAsync(Session, cancellationToken);

    /// <summary>Displays an error. A denial closes the view; any other error marks it stale.</summary>
    private protected void Fail(Exception error)
    {
        var errorResult = ErrorResult.Of(error);
        if (errorResult.IsInternal)
            LogFailed(Logger, error, GetType().Name);
        SetState(
            errorResult.Status is 401 or 403 or 404 ? LiveState.Closed : LiveState.Behind,
            errorResult.Body.Error
        );
    }

    private protected void SetState(LiveState state, string? problem)
    {
        State = state;
        Problem = problem;
    }

    /// <summary>Marks the data as current.</summary>
    protected void MarkRead() => ReadAt = Time.GetUtcNow();

    private Task StartAsync()
    {
        _hasStarted = true;

        // A silo retains disconnected pages for a while, and must not read for them with services that it has disposed.
        _stopping = Lifetime.ApplicationStopping.UnsafeRegister(
            static stop => ((CancellationTokenSource)stop!).Cancel(),
            _stop
        );

        // An error during prerendering is the whole page's error.
        return RendererInfo.IsInteractive ? TryReadAsync(_stop.Token) : LookAsync(_stop.Token);
    }

    private async Task WaitForRefreshAsync(CancellationToken cancellationToken)
    {
        var tick = await Clock.NextAsync(cancellationToken);
        if (_tab.Shown is { } shown)
            await shown.WaitAsync(cancellationToken);
        else
            _tick = tick;
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(await ViewerAsync(cancellationToken), cancellationToken);
        MarkRead();
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "A viewer left {View}.")]
    private static partial void LogLeft(ILogger logger, Exception error, string view);

    [LoggerMessage(Level = LogLevel.Error, Message = "{View} could not be read.")]
    private static partial void LogFailed(ILogger logger, Exception error, string view);
}
