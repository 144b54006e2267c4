using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Events;

/// <summary>Endpoints for external consumers: fetch, acknowledge and reject.</summary>
internal static class ConsumerEndpoints
{
    private const int MaxWaitSeconds = 60;
    private const int MaxErrorLength = 2_000;

    public static void Map(RouteGroupBuilder group)
    {
        group.Needs(Permission.Report, ModelScope.All);
        group
            .MapPost("/fetch", FetchAsync)
            .WithSummary("Fetch events from the partitions assigned to this consumer")
            .Accepts<FetchRequest>("application/json");
        group
            .MapPost("/ack", AckAsync)
            .WithSummary(
                "Acknowledge processed events; acknowledgements from a previous consumer are rejected"
            )
            .Accepts<AckRequest>("application/json");
        group
            .MapPost("/nack", NackAsync)
            .WithSummary(
                "Report a failed event; it becomes a dead letter after the group's maximum number of attempts"
            )
            .Accepts<NackRequest>("application/json");
    }

    private static async Task<FetchResponse> FetchAsync(
        string topic,
        string group,
        EventReading reading,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<FetchRequest>(context);
        EventChecks.Text(request.Consumer, 1, "consumer");
        if (request.Max is < 1 or > EventChecks.MaxBatch)
            throw RequestException.Invalid(
                $"max: expected 1 to {EventChecks.MaxBatch}, got {request.Max}."
            );
        if (!(request.WaitSeconds >= 0 && request.WaitSeconds <= MaxWaitSeconds))
            throw RequestException.Invalid(
                $"waitSeconds: expected 0 to {MaxWaitSeconds}, got {request.WaitSeconds}."
            );
        return await reading.FetchAsync(new(topic, group), request, context.RequestAborted);
    }

    private static async Task<ConsumerGroupSnapshot> AckAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<AckRequest>(context);
        var (lease, batch) = await LeaseAsync(
            new(topic, group),
            request.Partition,
            request.Fence,
            0,
            groups,
            context
        );
        await groups.CommitAsync(
            lease,
            new EventCommit(
                request.Next is null ? batch.Position : null,
                request.Next ?? batch.Position
            )
            {
                Retried = request.Retried ?? [],
            },
            context.RequestAborted
        );
        return await groups.GetAsync(lease.Group, context.RequestAborted);
    }

    private static async Task<NackResponse> NackAsync(
        string topic,
        string group,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<NackRequest>(context);
        if (request.Error is not { Length: > 0 and <= MaxErrorLength })
            throw RequestException.Invalid(
                $"error: expected 1 to {MaxErrorLength} characters, got {request.Error?.Length ?? 0}."
            );
        var (lease, batch) = await LeaseAsync(
            new(topic, group),
            request.Partition,
            request.Fence,
            EventChecks.MaxBatch,
            groups,
            context
        );
        var failed = batch
            .Events.Concat(batch.Retried)
            .FirstOrDefault(e => e.Position == request.Position)
            ?? throw RequestException.Invalid(
                $"position: partition {request.Partition} has no event at position {request.Position} for this consumer group."
            );
        var spec = (await groups.GetAsync(lease.Group, context.RequestAborted)).Spec;
        if (failed.Position < batch.Position)
        {
            await groups.CommitAsync(
                lease,
                new EventCommit(batch.Position, batch.Position)
                {
                    Dead = [new FailedEvent(failed, spec.MaxTries + 1, request.Error)],
                },
                context.RequestAborted
            );
            return new NackResponse { Tries = spec.MaxTries + 1, Dead = true };
        }
        if (failed.Position > batch.Position)
            await groups.CommitAsync(
                lease,
                new EventCommit(batch.Position, failed.Position),
                context.RequestAborted
            );
        var tries = await groups.FailAsync(
            lease,
            failed.Position,
            request.Error,
            isCounted: true,
            context.RequestAborted
        );
        var isDead = tries >= spec.MaxTries;
        if (isDead)
            await groups.CommitAsync(
                lease,
                new EventCommit(failed.Position, failed.Position + 1)
                {
                    Dead = [new FailedEvent(failed, tries, request.Error)],
                },
                context.RequestAborted
            );
        return new NackResponse { Tries = tries, Dead = isDead };
    }

    private static async Task<(PartitionLease Lease, PartitionBatch Batch)> LeaseAsync(
        GroupId id,
        int partition,
        long fence,
        int max,
        IConsumerGroups groups,
        HttpContext context
    )
    {
        EventReading.RequireConsumer(await groups.GetAsync(id, context.RequestAborted));
        var lease = new PartitionLease(id, partition, "", fence);
        return (lease, await groups.FetchAsync(lease, max, context.RequestAborted));
    }
}
