using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using Orleans.Streams;
using OrleansMl.Client;
using OrleansMl.Client.Typed;

namespace OrleansMl.Hosting.Events;

/// <summary>Publishes a stream's items, and asks <see cref="StreamRedelivery"/> for those that the topic cannot take yet.</summary>
internal sealed class TopicObserver<TRow>(ITopic<TRow> topic, Func<TRow, string> idOf)
    : IAsyncObserver<TRow>
{
    // A delivery must end before Orleans' response timeout, and should not block its grain during an outage.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    // A call never ends if its grain is deactivated first.
    private static readonly TimeSpan MaxOverdue = TimeSpan.FromSeconds(30);

    // While one call to a topic is overdue, no delivery waits, since the waits of one grain's streams would add up.
    private static readonly ConditionalWeakTable<ITopic<TRow>, Task> s_overdue = [];

    private readonly ConcurrentDictionary<string, Task> _unfinished = new(StringComparer.Ordinal);

    public async Task OnNextAsync(TRow item, StreamSequenceToken? token = null)
    {
        try
        {
            await PublishAsync(item, idOf(item));
        }
        catch (Exception error) when (IsInvalid(error) && StreamHealth.LogsLosses)
        {
            // Failing would also lose the rest of the item's batch.
            StreamHealth.ReportLoss(topic.Name, StreamLoss.Rejected(error));
        }
        catch (Exception error)
            when (!IsInvalid(error)
                && error is OrleansMlException or TimeoutException or OperationCanceledException
            )
        {
            throw StreamRedelivery.Request(topic.Name, error.Message);
        }
    }

    public Task OnErrorAsync(Exception ex)
    {
        _unfinished.Clear();
        StreamHealth.ReportLoss(
            topic.Name,
            ex is DataNotAvailableException ? StreamLoss.Evicted : StreamLoss.Undelivered
        );
        return Task.CompletedTask;
    }

    private static bool IsInvalid(Exception error) =>
        error
            is ArgumentException
                or OrleansMlException { Code: OrleansMlErrorCodes.InvalidInput }
                or OrleansMlException { Status: HttpStatusCode.RequestEntityTooLarge };

    private async Task PublishAsync(TRow item, string id)
    {
        if (!_unfinished.TryRemove(id, out var call))
            call = topic.PublishAsync(item, id);

        if (!s_overdue.TryGetValue(topic, out var overdue) || overdue.IsCompleted)
        {
            await call.WaitAsync(MaxWait, TimeProvider.System)
                .ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                        | ConfigureAwaitOptions.ContinueOnCapturedContext
                );
            if (!call.IsCompleted)
            {
                overdue = call.WaitAsync(MaxOverdue, TimeProvider.System);
                overdue.Ignore();
                s_overdue.AddOrUpdate(topic, overdue);
            }
        }

        if (!call.IsCompleted)
        {
            _unfinished[id] = call;
            throw new TimeoutException($"it has not responded for {MaxWait.TotalSeconds} s.");
        }

        await call;
    }
}
