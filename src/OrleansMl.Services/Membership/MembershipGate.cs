using System.Collections.Concurrent;
using Orleans.Concurrency;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>
/// Lets a grain run only while its silo is certain to be a member, after dead silos have been fenced, and if it is no duplicate. An
/// activation that was replaced without knowing it would otherwise respond from outdated state, for example to acknowledge a repeated command.
/// </summary>
internal sealed class MembershipGate(
    Lazy<LinkMonitor> monitor,
    Lazy<DeadSiloFencing> fencing,
    Lazy<DuplicateActivations> duplicates,
    OwnActivations activations,
    OwnAssemblies own
) : IIncomingGrainCallFilter
{
    private const string TimerInterface = "Orleans.Runtime.IGrainTimerInvoker";

    private readonly ConcurrentDictionary<Type, bool> _isGuarded = new();

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (context.TargetId.IsSystemTarget() || !IsGuarded(context.TargetContext.GrainInstance))
            return context.Invoke();

        return activations.InvokeAsync(context.TargetContext, () => InvokeIfMemberAsync(context));
    }

    private Task InvokeIfMemberAsync(IIncomingGrainCallContext context)
    {
        // Orleans schedules a timer's next tick from within the current one, so a rejected tick would stop the timer
        // permanently. A tick acknowledges nothing, and the database rejects its writes if the silo was replaced.
        if (context.Request.GetInterfaceType().FullName == TimerInterface)
            return context.Invoke();

        var fenced = fencing.Value.EnsureAsync();
        var verified = duplicates.Value.VerifyAsync(context.TargetContext);
        return
            fenced.IsCompletedSuccessfully
            && verified.IsCompletedSuccessfully
            && monitor.Value.IsConfirmed
            ? context.Invoke()
            : WaitAndInvokeAsync(context, fenced, verified);
    }

    private async Task WaitAndInvokeAsync(
        IIncomingGrainCallContext context,
        Task fenced,
        Task verified
    )
    {
        await Task.WhenAll(fenced, verified);
        await monitor.Value.ConfirmAsync();
        await context.Invoke();
    }

    // A stateless worker has no successor.
    private bool IsGuarded(object? grain) =>
        grain is not null
        && _isGuarded.GetOrAdd(
            grain.GetType(),
            static (type, ours) =>
                ours.Contains(type) && !type.IsDefined(typeof(StatelessWorkerAttribute), false),
            own
        );
}
