using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Upgrades;

namespace OrleansMl.Hosting.Upgrades;

/// <summary>Applies <see cref="MessageUpgrades"/> to the arguments and results that a silo receives, until the upgrade is finished.</summary>
internal sealed class MessageUpgradeFilter(IClusterUpgrade upgrade)
    : IIncomingGrainCallFilter,
        IOutgoingGrainCallFilter
{
    // Spares every later call the search for documents.
    private volatile bool _isFinished;

    /// <summary>Call it after adding the grain call guard, which identifies the calls of clients.</summary>
    public static void AddTo(ISiloBuilder silo) =>
        silo.AddIncomingGrainCallFilter<MessageUpgradeFilter>()
            .AddOutgoingGrainCallFilter<MessageUpgradeFilter>();

    public Task Invoke(IIncomingGrainCallContext context) =>
        _isFinished || ChangeNotes.IsClients ? context.Invoke() : UpgradeArgumentsAsync(context);

    public Task Invoke(IOutgoingGrainCallContext context) =>
        _isFinished ? context.Invoke() : UpgradeResultAsync(context);

    private async Task UpgradeArgumentsAsync(IIncomingGrainCallContext context)
    {
        var request = context.Request;
        for (var i = 0; i < request.GetArgumentCount(); i++)
        {
            if (MessageUpgrades.Find(request.GetArgument(i)) is { } apply && await IsOpenAsync())
                request.SetArgument(i, apply());
        }

        await context.Invoke();
    }

    private async Task UpgradeResultAsync(IOutgoingGrainCallContext context)
    {
        await context.Invoke();
        if (MessageUpgrades.Find(context.Result) is { } apply && await IsOpenAsync())
            context.Result = apply();
    }

    private async Task<bool> IsOpenAsync()
    {
        if (await upgrade.IsOpenAsync(CancellationToken.None))
            return true;

        _isFinished = true;
        return false;
    }
}
