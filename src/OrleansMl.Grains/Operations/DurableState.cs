using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>
/// Wraps grain state so that only committed values are observed. A write that fails, or may have failed, deactivates
/// the grain, and the next activation reloads from storage. A write also fails once another activation has read the
/// state, or the silo has been declared dead (ADR 0039).
/// </summary>
internal sealed partial class DurableState<T>(
    IPersistentState<T> storage,
    IGrainContext context,
    ILogger logger,
    Action? onBroken = null
)
    where T : class, new()
{
    private bool _broken;

    /// <summary>The last committed state. Never mutate it.</summary>
    public T Current => storage.State ?? new T();

    /// <summary>Whether a stored record exists.</summary>
    public bool Exists => storage.RecordExists;

    /// <summary>Writes the next state; when this returns it is durable and <see cref="Current"/>.</summary>
    /// <exception cref="UnavailableException">The write failed and was not acknowledged.</exception>
    public Task CommitAsync(T next) => WriteAsync(next, storage.WriteStateAsync);

    /// <summary>Removes the state.</summary>
    /// <exception cref="UnavailableException">The state could not be removed.</exception>
    public async Task ClearAsync()
    {
        await WriteAsync(new T(), async token =>
        {
            await storage.ClearStateAsync(token);
            // Storage providers differ in the ETag that they expect after a clear, so read it back.
            await storage.ReadStateAsync(token);
        });
        storage.State = new T();
    }

    /// <summary>Moves the grain to another silo, where it reads its state again. Queued calls follow it.</summary>
    public void MoveTo(SiloAddress silo)
    {
        // Orleans would carry the state along, although it is outdated after a failed write that took effect.
        context.ObservableLifecycle.RemoveMigrationParticipant((IGrainMigrationParticipant)storage);
        context.Migrate(
            new Dictionary<string, object> { [IPlacementDirector.PlacementHintKey] = silo },
            CancellationToken.None
        );
    }

    /// <exception cref="UnavailableException">A write failed, so <see cref="Current"/> may be outdated.</exception>
    public void ThrowIfBroken()
    {
        if (_broken)
            throw Unavailable("an earlier write failed");
    }

    private async Task WriteAsync(T next, Func<CancellationToken, Task> write)
    {
        ThrowIfBroken();

        var previous = storage.State;
        storage.State = next;
        try
        {
            // Ignore cancellation: an interrupted write would have an unknown outcome.
            await write(CancellationToken.None);
        }
        catch (Exception error)
        {
            _broken = true;
            storage.State = previous;
            LogWriteFailed(error, context.GrainId);

            var unavailable = Unavailable(ErrorText.WithoutStackTrace(error.Message));
            // Pending calls may receive the deactivation reason as their error, so make it retryable.
            context.Deactivate(
                new DeactivationReason(
                    DeactivationReasonCode.ApplicationError,
                    unavailable,
                    "The grain's state could not be written."
                ),
                CancellationToken.None
            );
            onBroken?.Invoke();
            throw unavailable;
        }
    }

    private UnavailableException Unavailable(string reason) =>
        new($"The state of {context.GrainId} could not be written ({reason}); try again.")
        {
            IsOutage = true,
        };

    [LoggerMessage(
        LogLevel.Warning,
        "Writing the state of {Grain} failed; deactivating so that the next activation reloads the stored state."
    )]
    private partial void LogWriteFailed(Exception error, GrainId grain);
}
