using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Operations;

/// <summary>Counts grain calls in flight, so that tests advance the clock only when there are none.</summary>
internal sealed class CallsInFlight : IOutgoingGrainCallFilter
{
    private readonly Lock _gate = new();
    private int _calls;
    private TaskCompletionSource? _quiet;

    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        // Work that waits for other work waits for the clock, which must not wait for it in turn.
        if (
            context.InterfaceMethod.DeclaringType == typeof(IWaitableRun)
            || (
                context.InterfaceMethod.DeclaringType == typeof(IWorkGrain)
                && context.MethodName == nameof(IWorkGrain.WaitAsync)
            )
        )
        {
            await context.Invoke();
            return;
        }
        lock (_gate)
            _calls++;
        try
        {
            await context.Invoke();
        }
        finally
        {
            TaskCompletionSource? quiet = null;
            lock (_gate)
            {
                if (--_calls == 0)
                    (quiet, _quiet) = (_quiet, null);
            }
            quiet?.TrySetResult();
        }
    }

    /// <summary>Ends when no call is under way.</summary>
    public Task QuietAsync()
    {
        lock (_gate)
        {
            if (_calls == 0)
                return Task.CompletedTask;
            _quiet ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _quiet.Task;
        }
    }
}
