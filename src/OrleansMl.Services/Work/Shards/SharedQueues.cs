using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work.Shards;

/// <summary>Offers this silo's shard queues to other silos, through one helper task for each in the work pool.</summary>
internal sealed partial class SharedQueues(
    IGrainFactory grains,
    IProjects projects,
    ILocalSiloDetails here,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time,
    ILogger<SharedQueues> logger
)
{
    private const int IdLength = 24;
    private static readonly TimeSpan KeepFor = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Entry> _queues = [];

    public Entry? Find(string queue) => _queues.GetValueOrDefault(queue);

    /// <summary>Lists the other active silos that have a role.</summary>
    public IReadOnlyList<string> ListHelpers(string role) =>
        [
            .. from member in membership.CurrentSnapshot.Members.Values
            where member.Status is SiloStatus.Active && !member.SiloAddress.Equals(here.SiloAddress)
            let known = metadata.GetSiloMetadata(member.SiloAddress)?.Metadata
            where
                known?.GetValueOrDefault(SiloMetadataKeys.Roles)?.Split(',').Contains(role) is true
            select known[SiloMetadataKeys.Name],
        ];

    /// <summary>Offers a queue until <paramref name="stop"/> is signaled, and then cancels its helpers. Never fails: the job needs none of them.</summary>
    public async Task ShareAsync(
        string taskId,
        Entry entry,
        IEnumerable<string> silos,
        CancellationToken stop
    )
    {
        var queue = $"{Guid.NewGuid():N}";
        _queues[queue] = entry;
        var helpers = Task.WhenAll(silos.Select(silo => RunHelperAsync(taskId, queue, silo, stop)));

        await Task.Delay(Timeout.InfiniteTimeSpan, time, stop)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _queues.TryRemove(queue, out _);
        await helpers;
    }

    private async Task RunHelperAsync(
        string taskId,
        string queue,
        string silo,
        CancellationToken stop
    )
    {
        var helper = grains.GetGrain<IWorkGrain>(
            projects.Qualify(
                projects.OwnerOf(taskId),
                $"{ShardHelperWork.Kind}-{ShardCache.HashOf(queue + silo)[..IdLength]}"
            )
        );
        try
        {
            var document = new ShardHelperWork.Request(
                taskId,
                metadata.NameOf(here.SiloAddress)!,
                queue
            );
            var spec = new WorkSpec
            {
                Kind = ShardHelperWork.Kind,
                Document = JsonSerializer.Serialize(document, ContractsJson.Options),
                Needs = new WorkNeeds { Silo = silo },
                SubmittedBy = ShardHelperWork.Kind,
                KeepFor = KeepFor,
            };
            await helper.SubmitAsync(spec, CancellationToken.None);

            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (await helper.GetAsync(CancellationToken.None) is { Phase: < WorkPhase.Succeeded })
                await helper.CancelAsync(CancellationToken.None);
        }
        catch (Exception error)
        {
            LogNoHelper(error, taskId, silo);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Task {Task} could not start or stop its helper on {Silo}"
    )]
    private partial void LogNoHelper(Exception error, string task, string silo);

    internal sealed record Entry(
        SharedJob Job,
        ShardQueue Queue,
        Func<int, ShardAssignment> Assign
    );
}
