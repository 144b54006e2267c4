using Microsoft.Extensions.Options;
using Orleans;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Federated;

/// <summary>Reads federated jobs, subject to the viewer's permissions.</summary>
internal sealed class FederatedReader(
    IGrainFactory grains,
    IDeviceRegistry devices,
    AccessPolicy policy,
    IOptions<ConsoleOptions> options
)
{
    /// <summary>The maximum number of barred devices listed on a page.</summary>
    public const int MaxBarred = 20;

    /// <exception cref="NotFoundException">The job does not exist.</exception>
    /// <exception cref="RequestException">The viewer may not see the job or its model.</exception>
    public async Task<FederatedJobSnapshot> FindAsync(
        Caller viewer,
        string name,
        CancellationToken cancellationToken
    )
    {
        QueryReading.Name(name, "federated job");
        policy.RequireRead(viewer, ResourceKind.FederatedJob, name);
        var job = await grains.GetGrain<IFederatedJobGrain>(name).GetAsync(cancellationToken)
            ?? throw new NotFoundException($"Federated job '{name}' was not found.");
        var model = job.Spec.Model.RegisterAs;
        return viewer.Models.Permit(model) ? job : throw viewer.DenyModel(model);
    }

    /// <summary>Returns the newest finished rounds after a known round, up to the chart's point limit.</summary>
    public Task<IReadOnlyList<RoundRecord>> RoundsAsync(
        FederatedJobSnapshot job,
        int known,
        CancellationToken cancellationToken
    )
    {
        var max = Math.Min(options.Value.MaxPoints, 1_000);
        return grains
            .GetGrain<IFederatedJobGrain>(job.Spec.Name)
            .GetHistoryAsync(Math.Max(known + 1, job.Round - max + 1), max, cancellationToken);
    }

    /// <summary>Checks whether a viewer may see devices, which belong to the cluster and not to a job or project.</summary>
    public bool SeesDevices(Caller viewer) =>
        viewer.Models.All && policy.CoversCluster(viewer.Grant, Permission.Read);

    /// <summary>Devices that are quarantined or blocked, newest first, one more than a page names.</summary>
    public async Task<IReadOnlyList<long>> BarredAsync(
        Caller viewer,
        CancellationToken cancellationToken
    ) => SeesDevices(viewer) ? await devices.ListBarredAsync(MaxBarred + 1, cancellationToken) : [];

    public Task<FederatedJobSnapshot> ChangeAsync(
        string name,
        FederatedJobAction command,
        CancellationToken cancellationToken
    )
    {
        var job = grains.GetGrain<IFederatedJobGrain>(name);
        return command switch
        {
            FederatedJobAction.Pause => job.PauseAsync(cancellationToken),
            FederatedJobAction.Resume => job.ResumeAsync(cancellationToken),
            _ => job.CancelAsync(cancellationToken),
        };
    }
}
